package io.mycelium.actors.service;

import io.mycelium.actors.event.EventType;
import io.mycelium.actors.event.Folding;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.service.Replica.Stage;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@link ServiceActor}.
 *
 * @param rule as it was given, also after a rollback; null before it is added and after its removal
 * @param wanted the number of replicas, within the rule's range
 * @param replicas in the order of their starts
 */
@EventType(name = "service.state")
public record ServiceState(
    @Nullable ServiceRule rule,
    boolean removing,
    int wanted,
    Counters counters,
    Revisions revisions,
    List<Replica> replicas)
    implements Folding<ServiceEvent, ServiceState> {
  /** Before the first event. */
  public static final ServiceState EMPTY =
      new ServiceState(
          null,
          false,
          0,
          new Counters(0, 0, 0),
          new Revisions(0, null, null, null, false),
          List.of());

  /**
   * The numbers that only grow, also across a removal.
   *
   * @param started the tasks started under this name
   * @param serial of the members' table
   * @param logIndex the highest index of the release log by which a version was chosen
   */
  public record Counters(long started, long serial, long logIndex) {}

  /** Copies the list. */
  public ServiceState {
    replicas = List.copyOf(replicas);
  }

  @Override
  public ServiceState after(ServiceEvent event) {
    long serial = counters.serial() + 1;
    return switch (event) {
      case ServiceEvent.RuleSet(var next) ->
          new ServiceState(
              next,
              false,
              next.scaling().within(wanted),
              nextTable(),
              revisions.ruleSet(rule, next, serial),
              replicas);
      case ServiceEvent.Scaled(int next, _) ->
          new ServiceState(rule, removing, next, counters, revisions, replicas);
      case ServiceEvent.Started started -> with(started);
      case ServiceEvent.Healthy(var task, long attempt, int port) ->
          with(replica(task).healthy(attempt, port, serial))
              .with(revisions.healthy(replica(task).revision()))
              .proving();
      case ServiceEvent.Draining(var task, var reason) ->
          with(replica(task).at(Stage.DRAINING, serial, reason)).proving();
      case ServiceEvent.Stopping(var task, var reason) ->
          with(replica(task).at(Stage.STOPPING, serial, reason));
      case ServiceEvent.Failed failed ->
          with(replica(failed.task()).at(Stage.STOPPING, serial, failed.reason()))
              .with(revisions.failed(replica(failed.task()), failed));
      case ServiceEvent.Ended(var task) ->
          new ServiceState(
              rule,
              removing,
              wanted,
              counters,
              revisions,
              replicas.stream().filter(each -> !each.task().equals(task)).toList());
      case ServiceEvent.RolledBack _ -> with(revisions.rolledBack());
      case ServiceEvent.RemovalRequested() ->
          new ServiceState(rule, true, 0, nextTable(), revisions, replicas);
      case ServiceEvent.Removed() ->
          new ServiceState(null, false, 0, counters, EMPTY.revisions, replicas);
    };
  }

  /** The replicas in one stage. */
  public List<Replica> in(Stage stage) {
    return replicas.stream().filter(each -> each.stage() == stage).toList();
  }

  /** The template of a revision; empty if neither the rule nor a rollback can ask for it. */
  Optional<ResidentRule> template(Revision revision) {
    return revision.template() == revisions.template()
        ? Optional.ofNullable(rule).map(ServiceRule::tasks)
        : Optional.ofNullable(revisions.proven())
            .filter(is -> is.revision().equals(revision))
            .map(Revisions.Proven::tasks);
  }

  /** The rule that a rollback follows: the proven revision, on the nodes of the present rule. */
  Optional<ResidentRule> fallback() {
    Revisions.Proven proven = revisions.proven();
    return rule == null
            || proven == null
            || (revisions.failing() == null && revisions.rejected() == null)
        ? Optional.empty()
        : Optional.of(
            new ResidentRule(
                proven.tasks().component(),
                VersionRange.exactly(proven.revision().version()),
                proven.tasks().work(),
                rule.tasks().selector()));
  }

  private Replica replica(TaskId task) {
    return replicas.stream()
        .filter(each -> each.task().equals(task))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no replica has the task " + task));
  }

  private Counters nextTable() {
    return new Counters(counters.started(), counters.serial() + 1, counters.logIndex());
  }

  private ServiceState proving() {
    return with(revisions.serving(in(Stage.HEALTHY), Objects.requireNonNull(rule)));
  }

  private ServiceState with(ServiceEvent.Started event) {
    Replica started =
        new Replica(
            event.task(),
            event.node(),
            event.zone(),
            event.revision(),
            Stage.STARTING,
            0,
            0,
            counters.serial(),
            event.reason());
    return new ServiceState(
        rule,
        removing,
        wanted,
        new Counters(counters.started() + 1, counters.serial(), event.logIndex()),
        revisions,
        Stream.concat(replicas.stream(), Stream.of(started)).toList());
  }

  private ServiceState with(Replica changed) {
    return new ServiceState(
        rule,
        removing,
        wanted,
        nextTable(),
        revisions,
        replicas.stream()
            .map(each -> each.task().equals(changed.task()) ? changed : each)
            .toList());
  }

  private ServiceState with(Revisions next) {
    return new ServiceState(rule, removing, wanted, counters, next, replicas);
  }
}
