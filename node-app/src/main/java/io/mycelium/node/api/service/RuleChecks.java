package io.mycelium.node.api.service;

import io.mycelium.actors.event.Feature;
import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.service.ServiceName;
import io.mycelium.actors.service.ServiceRule;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.VersionGate;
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
 * Checks the rule of a resident or a service against the releases, the security policy and the
 * nodes' versions. Calls block, change nothing, and throw their refusals.
 */
public final class RuleChecks {

  private final ResidentOrders residents;
  private final TaskAdmission policy;
  private final VersionGate gate;

  /** The checks of one node. */
  public RuleChecks(NodeContext context, PolicyGate policy, VersionGate gate) {
    EntityClient asking = new EntityClient(context.entities(), context.journal());
    this.residents = new ResidentOrders(asking, context.registry());
    this.policy = new TaskAdmission(policy, PolicyFacts.of(context), asking);
    this.gate = gate;
  }

  /** Checks a resident. */
  public void check(ResidentName name, ResidentRule rule, Principal who) {
    ofResident(rule.batchSize(), rule.work().onCutOff() instanceof Work.OnCutOff.Offline, gate)
        .ifPresent(Outcome::orThrow);
    checkTasks("resident." + name, rule, who);
  }

  /** Checks a service, but not its port. */
  public void check(ServiceName name, ServiceRule rule, Principal who) {
    ofService(!rule.hosts().isEmpty(), gate).ifPresent(Outcome::orThrow);
    ResidentRule tasks = rule.tasks();
    checkTasks("service." + name, tasks, who);
    residents
        .release(tasks)
        .ifPresent(release -> checkOperation(release.declaration(), tasks.work().operation()));
  }

  /** Refuses a restart, a rollback or its end while some node can't read their events. */
  void checkVersions(Feature feature) {
    gate.require(feature);
  }

  /** Checks that the principal may start the tasks of a rule, which would have this id. */
  void checkAllowed(String id, ResidentRule rule, Principal who) {
    if (!who.mayUse(rule.component().value())) {
      throw new ApiException(
          ApiError.FORBIDDEN,
          "token '%s' is limited to the components %s, and this request would run another"
              .formatted(who.name(), String.join(", ", who.components())));
    }
    NetworkTask body = new NetworkTask.RunComponent(rule.component(), rule.range(), rule.work());
    policy.refusal(new TaskId(id), body, who).ifPresent(Outcome::orThrow);
  }

  static Optional<Outcome.Refused> ofService(boolean hasHosts, VersionGate gate) {
    return hasHosts ? gate.refusal(Feature.HOST_NAMES) : gate.refusal(Feature.SERVICES);
  }

  public static Optional<Outcome.Refused> ofResident(int batch, boolean offline, VersionGate gate) {
    if (offline) {
      return gate.refusal(Feature.OFFLINE_RESIDENTS);
    }
    return batch == 1 ? Optional.empty() : gate.refusal(Feature.BATCHED_UPDATES);
  }

  private void checkTasks(String id, ResidentRule rule, Principal who) {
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
