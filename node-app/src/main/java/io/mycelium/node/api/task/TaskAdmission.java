package io.mycelium.node.api.task;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.api.ResidentOrder;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.KnownLog;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Applies {@link CommandRights}, and asks the security policy if one is set, before a task is
 * submitted, retried or made resident.
 */
public record TaskAdmission(PolicyGate gate, PolicyFacts facts, EntityClient asking) {

  /** For the task of a job, a schedule, a step, a resident or a service. */
  public Optional<Outcome> refusal(TaskId task, NetworkTask body, Principal who) {
    return ask(task.value(), () -> Optional.of(body), who, CommandRights::refusalOfIndirect);
  }

  /** For a single task whose input comes from the caller. */
  public Optional<Outcome> refusalOfOwn(TaskId task, NetworkTask body, Principal who) {
    return ask(task.value(), () -> Optional.of(body), who, own -> CommandRights.refusal(own, who));
  }

  public Optional<Outcome> refusalOfRetry(TaskId task, Principal who) {
    return ask(
        task.value(),
        () ->
            asking.untilAnswered(TaskActor.KEY, task.value(), TaskCommand.Describe::new)
                    instanceof TaskReply.Description known
                ? Optional.of(known.body())
                : Optional.empty(),
        who,
        CommandRights::refusalOfIndirect);
  }

  public Optional<Outcome> refusal(ResidentOrder order, Principal who) {
    return ask(
        TaskOrigin.Resident.idOf(order.name().value()).value(),
        // Without a policy, a malformed order is left to the checks of residents.
        () ->
            gate.version() == 0 && !order.task().operation().equals(Program.EXEC)
                ? Optional.empty()
                : Optional.of(TaskBodies.ofResident(order.task())),
        who,
        CommandRights::refusalOfIndirect);
  }

  private Optional<Outcome> ask(
      String id,
      Supplier<Optional<NetworkTask>> task,
      Principal who,
      Function<NetworkTask, Optional<Outcome>> rights) {
    try {
      return task.get().flatMap(body -> rights.apply(body).or(() -> denial(id, body, who)));
    } catch (UnavailableException e) {
      return Optional.of(
          new Outcome.Refused(Outcome.Reason.UNAVAILABLE, String.valueOf(e.getMessage())));
    }
  }

  private Optional<Outcome> denial(String id, NetworkTask body, Principal who) {
    return gate.version() == 0
        ? Optional.empty()
        : gate.denial(facts.ofTask(id, withKnownReleases(body), who.name(), who.role().name()))
            .map(why -> new Outcome.Refused(Outcome.Reason.FORBIDDEN, why));
  }

  /** Catches up with the release log if needed: another node may just have published a release. */
  private NetworkTask withKnownReleases(NetworkTask body) {
    if (body.loads().stream().anyMatch(need -> facts.releases(need).findAny().isEmpty())) {
      var _ = KnownLog.await(facts.registry(), asking);
    }
    return body instanceof NetworkTask.RunComponent(var component, var range, var work)
        ? new NetworkTask.RunComponent(
            component,
            ComponentVersionRegistry.of(facts.registry().log()).rangeForTask(component, range),
            work)
        : body;
  }
}
