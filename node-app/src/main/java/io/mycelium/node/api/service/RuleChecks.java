package io.mycelium.node.api.service;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.service.ServiceName;
import io.mycelium.actors.service.ServiceRule;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.task.PolicyFacts;
import io.mycelium.node.api.task.TaskAdmission;
import io.mycelium.node.wiring.NodeContext;
import java.util.Optional;

/**
 * Checks the rule of a resident or a service against the releases and the security policy. Calls
 * block, change nothing, and throw their refusals.
 */
public final class RuleChecks {

  private final ResidentOrders residents;
  private final TaskAdmission policy;

  /** The checks of one node. */
  public RuleChecks(NodeContext context, PolicyGate policy) {
    EntityClient asking = new EntityClient(context.entities(), context.journal());
    this.residents = new ResidentOrders(asking, context.registry());
    this.policy = new TaskAdmission(policy, PolicyFacts.of(context), asking);
  }

  /** Checks a resident. */
  public void check(ResidentName name, ResidentRule rule, Principal who) {

    checkTasks(TaskOrigin.Resident.idOf(name.value()), rule, who);
  }

  /** Checks a service, but not its port. */
  public void check(ServiceName name, ServiceRule rule, Principal who) {

    ResidentRule tasks = rule.tasks();
    checkTasks(TaskOrigin.Replica.idOf(name.value()), tasks, who);
    residents
        .release(tasks)
        .ifPresent(release -> checkOperation(release.declaration(), tasks.work().operation()));
  }

  /** Checks that the principal may start the tasks of a rule, which would have this id. */
  void checkAllowed(TaskId id, ResidentRule rule, Principal who) {
    if (!who.mayUse(rule.component().value())) {
      throw new ApiException(
          ApiError.FORBIDDEN,
          "token '%s' is limited to the components %s, and this request would run another"
              .formatted(who.name(), String.join(", ", who.components())));
    }
    NetworkTask body = new NetworkTask.RunComponent(rule.component(), rule.range(), rule.work());
    policy.refusal(id, body, who).ifPresent(Outcome::orThrow);
  }

  private void checkTasks(TaskId id, ResidentRule rule, Principal who) {
    residents.unreleased(rule).ifPresent(Outcome::orThrow);
    checkAllowed(id, rule, who);
  }

  private static void checkOperation(Declaration release, String operation) {
    if (!release.operations().containsKey(operation)) {
      throw new IllegalArgumentException(
          "%s %s has no operation '%s'; it has: %s"
              .formatted(
                  release.component(),
                  release.version(),
                  operation,
                  String.join(", ", release.operations().keySet())));
    }
    Program program = release.extras().program();
    Optional<String> loss =
        Optional.ofNullable(program).flatMap(own -> own.sandbox().refusalOfService());
    if (loss.isPresent()) {
      throw new IllegalArgumentException(
          "%s %s: %s".formatted(release.component(), release.version(), loss.get()));
    }
    if (program != null && program.fixedPort() != 0) {
      throw new IllegalArgumentException(
          "%s %s sets PORT to %d, but each replica needs its own; remove PORT from 'env', and publish again"
              .formatted(release.component(), release.version(), program.fixedPort()));
    }
    if (!release.healthChecks().containsKey(operation)) {
      String remedy =
          program == null
              ? "add \"health\": [{\"for\": \"%s\", \"tcp\": true}] to extension.json, listen on task.port()"
                  .formatted(operation)
              : "add 'health: {tcp: true}' to it in component.yaml, listen on $PORT";
      throw new IllegalArgumentException(
          "operation '%s' of %s %s has no port; %s, and publish again"
              .formatted(operation, release.component(), release.version(), remedy));
    }
  }
}
