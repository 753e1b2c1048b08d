package io.mycelium.actors.service;

import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.service.Replica.Stage;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Folding;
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
 * @param stopped the last replicas that have stopped, so that their logs can be found
 */
@EventType(name = "service.state", version = 2, replayedUpTo = 1)
public record ServiceState(
    @Nullable ServiceRule rule,
    boolean removing,
    int wanted,
    Counters counters,
    Revisions revisions,
    List<Replica> replicas,
    Restart restart,
    List<Replica.Stopped> stopped)
    implements Folding<ServiceEvent, ServiceState> {
  /** Before the first event. */
  public static final ServiceState EMPTY =
      new ServiceState(
          null,
          false,
          0,
          new Counters(0, 0, 0),
          Revisions.NONE,
          List.of(),
          Restart.NONE,
          List.of());

  private static final int MAX_STOPPED = 20;

  /**
   * The numbers that only grow, also across a removal.
   *
   * @param started the tasks started under this name
   * @param serial of the members' table
   * @param logIndex the highest index of the release log by which a version was chosen
   */
  public record Counters(long started, long serial, long logIndex) {}

  /** Copies the lists. */
  public ServiceState {
    replicas = List.copyOf(replicas);
    stopped = List.copyOf(stopped);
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
              replicas,
              restart,
              stopped);
      case ServiceEvent.Scaled(int next, _) ->
          new ServiceState(rule, removing, next, counters, revisions, replicas, restart, stopped);
      case ServiceEvent.Started started -> with(started);
      case ServiceEvent.Healthy(var task, long attempt, int port) ->
          with(replica(task).healthy(attempt, port, serial))
              .with(revisions.healthy(replica(task).revision(), present()))
              .proving();
      case ServiceEvent.Paused(var task) ->
          with(replica(task).at(Stage.STARTING, serial, "its attempt is paused"));
      case ServiceEvent.Draining(var task, var reason) ->
          with(replica(task).at(Stage.DRAINING, serial, reason)).proving();
      case ServiceEvent.Stopping(var task, var reason) ->
          stopping(replica(task).at(Stage.STOPPING, serial, reason), false);
      case ServiceEvent.Failed failed -> failed(replica(failed.task()), failed, serial);
      case ServiceEvent.Ended(var task) ->
          new ServiceState(
              rule,
              removing,
              wanted,
              counters,
              revisions,
              replicas.stream().filter(each -> !each.task().equals(task)).toList(),
              restart,
              stopped);
      case ServiceEvent.RolledBack back -> with(revisions.rolledBack(back, present()));
      case ServiceEvent.RollbackRequested back -> with(revisions.returned(back, present()));
      case ServiceEvent.UpdateRequested(var to) -> with(revisions.retried(to, present()));
      case ServiceEvent.RestartRequested(var request) ->
          with(new Restart(request, counters.started(), 0, "", false))
              .with(revisions.withoutFailures());
      case ServiceEvent.RestartFailed _ -> with(restart.abandon());
      case ServiceEvent.RemovalRequested() ->
          new ServiceState(rule, true, 0, nextTable(), revisions, replicas, restart, stopped);
      case ServiceEvent.Removed() ->
          new ServiceState(
              null, false, 0, counters, Revisions.NONE, replicas, Restart.NONE, List.of());
    };
  }

  /** The replicas in one stage. */
  public List<Replica> in(Stage stage) {
    return replicas.stream().filter(each -> each.stage() == stage).toList();
  }

  /** The template of a revision; empty if neither the rule nor a rollback can ask for it. */
  Optional<ResidentRule> template(Revision revision) {
    return Optional.ofNullable(rule).flatMap(is -> revisions.tasks(revision, is));
  }

  /** The rejection that holds for a revision. */
  Optional<Rejections.Rejection> rejection(Revision revision) {
    return Optional.ofNullable(rule).flatMap(is -> revisions.rejection(revision, is));
  }

  /** Whether an endpoint is from before the last restart. */
  boolean hasEndpointToRestart() {
    return in(Stage.HEALTHY).stream().anyMatch(restart::follows);
  }

  private ServiceRule present() {
    return Objects.requireNonNull(rule);
  }

  /** A failure of an update says nothing about a restart. */
  private ServiceState failed(Replica replica, ServiceEvent.Failed event, long serial) {
    return stopping(replica.at(Stage.STOPPING, serial, event.reason()), true)
        .with(revisions.failed(replica, event))
        .with(revisions.isProven(replica.revision()) ? restart.failed(replica, event) : restart);
  }

  private ServiceState stopping(Replica replica, boolean failed) {
    List<Replica.Stopped> last =
        Stream.concat(stopped.stream(), Stream.of(new Replica.Stopped(replica, failed)))
            .skip(Math.max(0, stopped.size() + 1 - MAX_STOPPED))
            .toList();
    return new ServiceState(rule, removing, wanted, counters, revisions, replicas, restart, last)
        .with(replica);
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
    return with(revisions.serving(in(Stage.HEALTHY), present()));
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
        revisions.started(event.revision(), present()),
        Stream.concat(replicas.stream(), Stream.of(started)).toList(),
        restart,
        stopped);
  }

  private ServiceState with(Replica changed) {
    return new ServiceState(
        rule,
        removing,
        wanted,
        nextTable(),
        revisions,
        replicas.stream().map(each -> each.task().equals(changed.task()) ? changed : each).toList(),
        restart,
        stopped);
  }

  private ServiceState with(Revisions next) {
    return new ServiceState(rule, removing, wanted, counters, next, replicas, restart, stopped);
  }

  private ServiceState with(Restart next) {
    return new ServiceState(rule, removing, wanted, counters, revisions, replicas, next, stopped);
  }
}
