package io.mycelium.audit.replay;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.service.Replica;
import io.mycelium.actors.service.Revision;
import io.mycelium.actors.service.ServiceActor;
import io.mycelium.actors.service.ServiceEvent;
import io.mycelium.actors.service.ServiceName;
import io.mycelium.actors.service.ServiceState;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.fleet.api.ResourceKind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Picks the events that explain a service or one of its replicas, and puts them in words. */
final class ServiceTrail extends Trail {
  /** The most events that are shown besides the rule. */
  private static final int MAX_EVENTS = 300;

  ServiceTrail() {
    super(
        ResourceKind.SERVICES, "Why a service started and stopped its replicas", ServiceName::new);
  }

  @Override
  String explain(String name, Steps steps) {
    ServiceState state = add(new ServiceName(name), steps, _ -> true);
    if (state.equals(ServiceState.EMPTY)) {
      throw missing(name, steps.time());
    }
    return state.rule() == null
        ? "At %s, service %s had been removed.".formatted(steps.time(), name)
        : "At %s, service %s had %d of %d healthy replicas."
            .formatted(steps.time(), name, state.in(Replica.Stage.HEALTHY).size(), state.wanted());
  }

  @Override
  void addOrigin(TaskOrigin origin, Steps steps) {
    Predicate<ServiceEvent> shown =
        event -> event instanceof ServiceEvent.OfReplica of && of.task().equals(origin.task());
    origin
        .as(TaskOrigin.Replica.class)
        .ifPresent(replica -> add(new ServiceName(replica.service()), steps, shown));
  }

  private static ServiceState add(ServiceName name, Steps steps, Predicate<ServiceEvent> shown) {
    Latest latest = new Latest();
    ServiceState state =
        steps.replay(
            ServiceActor.TYPE, name.value(), each -> latest.add(each, shown.test(each.event())));
    if (!latest.events.isEmpty()) {
      Stream.concat(Stream.ofNullable(latest.rule), latest.events.stream())
          .forEach(each -> steps.add(each, sentence(name, each)));
    }
    steps.omitted(latest.omitted);
    return state;
  }

  /** The last events that are shown, and the rule that was set before them. */
  private static final class Latest {
    private final Deque<Recorded<ServiceEvent, ServiceState>> events = new ArrayDeque<>();
    private @Nullable Recorded<ServiceEvent, ServiceState> rule;
    private long omitted;

    void add(Recorded<ServiceEvent, ServiceState> recorded, boolean shown) {
      if (shown) {
        events.add(recorded);
      } else if (events.isEmpty()) {
        keepIfRule(recorded);
      }
      if (events.size() > MAX_EVENTS) {
        keepIfRule(events.removeFirst());
        omitted++;
      }
    }

    private void keepIfRule(Recorded<ServiceEvent, ServiceState> recorded) {
      rule = recorded.event() instanceof ServiceEvent.RuleSet ? recorded : rule;
    }
  }

  private static String sentence(ServiceName name, Recorded<ServiceEvent, ServiceState> recorded) {
    String who = Sentences.who(recorded.envelope().cause());
    return switch (recorded.event()) {
      case ServiceEvent.RuleSet(var rule) ->
          "%s %s service %s: operation '%s' of %s%s, replicas %s on %s, port %d%s."
              .formatted(
                  who,
                  recorded.before().rule() == null ? "added" : "replaced",
                  name,
                  rule.tasks().work().operation(),
                  rule.tasks().component(),
                  rule.tasks().range().equals(VersionRange.ANY) ? "" : " " + rule.tasks().range(),
                  rule.scaling().replicas(),
                  rule.tasks().selector(),
                  rule.port(),
                  rule.hosts().isEmpty() ? "" : ", host names " + String.join(", ", rule.hosts()));
      case ServiceEvent.Scaled e ->
          "%s scaled from %d to %d; open connections: %d."
              .formatted(who, recorded.before().wanted(), e.wanted(), e.connections());
      case ServiceEvent.Started e ->
          "%s started task %s in version %s on %s: %s."
              .formatted(
                  who, e.task(), e.revision().version(), Sentences.node(e.node()), e.reason());
      case ServiceEvent.Healthy e ->
          "Task %s passed its health check, and became an endpoint.".formatted(e.task());
      case ServiceEvent.Paused e ->
          "%s took task %s out of the endpoints while it was paused.".formatted(who, e.task());
      case ServiceEvent.Draining e ->
          "%s took task %s out of the endpoints: %s.".formatted(who, e.task(), e.reason());
      case ServiceEvent.Stopping e ->
          "%s decided to stop task %s: %s.".formatted(who, e.task(), e.reason());
      case ServiceEvent.Failed e ->
          "Task %s failed, failure %d in a row: %s.".formatted(e.task(), e.failures(), e.reason());
      case ServiceEvent.Ended e -> "Task %s has stopped.".formatted(e.task());
      case ServiceEvent.RolledBack e ->
          "%s rolled back from version %s to %s%s: %s."
              .formatted(
                  who,
                  e.from().version(),
                  e.to().version(),
                  e.from().template() == e.to().template() ? "" : " under its earlier rule",
                  e.reason());
      case ServiceEvent.RollbackRequested e ->
          "%s asked to roll service %s back from version %s to %s%s."
              .formatted(
                  who,
                  name,
                  versions(e.from()),
                  e.to().version(),
                  e.to().template() == recorded.before().revisions().template()
                      ? ""
                      : " under its earlier rule");
      case ServiceEvent.UpdateRequested(var to) ->
          "%s ended the rollback of version %s.".formatted(who, versions(to));
      case ServiceEvent.RestartRequested _ ->
          "%s asked to restart service %s.".formatted(who, name);
      case ServiceEvent.RestartFailed(var reason) ->
          "%s gave up the restart, and kept the old replicas: %s.".formatted(who, reason);
      case ServiceEvent.RemovalRequested() -> "%s asked to remove service %s.".formatted(who, name);
      case ServiceEvent.Removed() -> "Service %s was removed.".formatted(name);
    };
  }

  private static String versions(List<Revision> revisions) {
    return revisions.stream()
        .map(each -> each.version().toString())
        .distinct()
        .collect(Collectors.joining(" and "));
  }
}
