package io.mycelium.node.offline;

import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.node.link.CallbackRef;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/** Loads the slots of standing orders through the node agent, in place of their instances. */
final class OfflineSlots {
  /** Above the writer number of any instance; an offline process gets no more orders from those. */
  private static final long WRITER = Long.MAX_VALUE;

  /** Above any generation that an instance has given. */
  private static final long FIRST_OWN_GENERATION = 1L << 40;

  private final Consumer<AgentCommand> agent;
  private final Map<StandingOrder.Load, Slot> slots = new HashMap<>();
  private long generations = FIRST_OWN_GENERATION;

  /**
   * One load.
   *
   * @param runner fails if the load does
   * @param ended completes with the reason when the slot is of no more use
   */
  record Slot(
      long generation,
      CompletableFuture<ActorRef<RunnerCommand>> runner,
      CompletableFuture<String> ended) {
    private void heard(AgentReport report) {
      switch (report) {
        case AgentReport.Loaded loaded -> runner.complete(loaded.runner());
        case AgentReport.LoadFailed failed -> end(failed.reason());
        case AgentReport.Quarantined refused -> end(refused.evidence());
        case AgentReport.Died died -> end(died.reason());
        case AgentReport.Unloaded _, AgentReport.Leaked _ -> end("its component was unloaded");
        default -> {}
      }
    }

    private void end(String reason) {
      ended.complete(reason);
      runner.completeExceptionally(new IllegalStateException(reason));
    }
  }

  OfflineSlots(Consumer<AgentCommand> agent) {
    this.agent = agent;
  }

  /** The slot of a load: the one that the fleet has ordered, or a new one once that has ended. */
  synchronized Slot of(StandingOrder.Load load) {
    Slot known = slots.get(load);
    if (known != null && !known.ended().isDone()) {
      return known;
    }
    Slot slot =
        new Slot(
            known == null ? load.generation() : generations++,
            new CompletableFuture<>(),
            new CompletableFuture<>());
    slots.put(load, slot);
    ActorRef<AgentReport> reports = new CallbackRef<>(slot::heard);
    agent.accept(
        new AgentCommand.Ensure(
            load.component(),
            load.version(),
            load.root(),
            slot.generation(),
            load.isolation(),
            WRITER,
            reports));
    agent.accept(new AgentCommand.Hold(load.component(), slot.generation(), 1, WRITER, reports));
    return slot;
  }
}
