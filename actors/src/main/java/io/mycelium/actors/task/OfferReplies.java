package io.mycelium.actors.task;

import io.mycelium.actors.event.Decision;
import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.api.TaskId;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Decides a task's response to a node that declares or offers an adoptable attempt. It is created
 * for one command, with the entity's current parts.
 *
 * @param pause the steps of the current pause, which the offer itself may begin
 */
record OfferReplies(
    TaskId task,
    TaskPorts ports,
    RunnerClient runner,
    TaskAlarms alarms,
    AttemptProgress memory,
    Supplier<Optional<AdoptionSteps>> pause,
    BiFunction<TaskState, List<TaskEvent>, Decision.Proceed<TaskEvent, TaskState>> store) {

  Decision<TaskEvent, TaskState> offered(TaskState state, TaskCommand.Offer command) {
    AttemptOffer offer = command.offer();
    if (!AdoptionDecisions.wants(state, command.node(), offer)
        || ports.adoption().removed().test(command.node())) {
      return Decision.reply(command.replyTo()::tell, new TaskReply.Unknown(task));
    }
    if (offer.restarting()
        && !(state instanceof TaskState.Running own && own.incarnation() == offer.incarnation())) {
      // An answer would let the node record its stop, which ends an attempt that is adopted first.
      return Decision.none();
    }
    List<TaskEvent> events = List.of();
    if (state instanceof TaskState.Running running) {
      if (offer.incarnation() > running.incarnation()) {
        events =
            ports.adoptionRules().paused(running, false, memory.silence(ports.nanos().getAsLong()));
      } else if (offer.incarnation() == running.incarnation()) {
        events = ports.adoptionRules().declared(running, offer.token(), offer.restarting());
        if (offer.restarting() && running.program() == null && events.isEmpty()) {
          // The attempt would not be adopted, so the restart is not confirmed.
          return Decision.none();
        }
        runner.resumeAgain(running, memory);
      }
    }
    return store
        .apply(state, events)
        .thenRun(
            after -> {
              if (after instanceof TaskState.Paused paused) {
                pause.get().ifPresent(steps -> steps.offered(paused, offer));
                alarms.paused();
              }
            })
        .thenReply(
            command.replyTo()::tell, after -> TaskDescriptions.accepted(task, after, memory));
  }
}
