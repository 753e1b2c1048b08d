package io.mycelium.actors.service;

import static io.mycelium.actors.resident.Residents.ONE;
import static io.mycelium.actors.resident.Residents.member;
import static io.mycelium.actors.resident.Residents.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.resident.Observation;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.Residents;
import io.mycelium.actors.resident.Target;
import io.mycelium.actors.service.Replica.Stage;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.health.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A service whose tasks and members answer once a second, as the test's fields say. */
final class ServiceModel {
  static final ServiceName NAME = new ServiceName("web");

  final Map<NodeId, NodeFacts> nodes = new TreeMap<>();
  final List<ServiceEvent> events = new ArrayList<>();
  Version newest = ONE;
  boolean isYanked;
  final Set<Version> withdrawn = new HashSet<>();
  Function<Replica, Phase> starts = _ -> Phase.RUNNING;
  final Set<TaskId> paused = new HashSet<>();
  int connections;
  List<TaskId> inUse = List.of();
  ServiceState state = ServiceState.EMPTY;

  private final Map<TaskId, Observation> seen = new HashMap<>();
  private ServiceTimes times = new ServiceTimes();
  private Duration now = Duration.ZERO;

  /** One node for each of these zones, numbered from 1. */
  ServiceModel(String... zones) {
    for (int i = 0; i < zones.length; i++) {
      nodes.put(node(i + 1), member(i + 1, NodeKind.RHIZOMORPH, zones[i], "up"));
    }
  }

  static ServiceRule rule(String operation, String replicas) {
    return new ServiceRule(
        Residents.rule("all", operation),
        Scaling.parse(replicas, 10, Duration.ofMinutes(1)),
        8080,
        Duration.ofSeconds(30));
  }

  ServiceModel set(String operation, String replicas) {
    apply(new ServiceEvent.RuleSet(rule(operation, replicas)));
    return this;
  }

  /** Publishes a version, and waits until the service has settled. */
  ServiceModel publish(String version) {
    newest = Version.parse(version);
    return pass(30);
  }

  /** Withdraws the newest version, which leaves this one as the newest. */
  ServiceModel withdrawDownTo(String version) {
    withdrawn.add(newest);
    return publish(version);
  }

  /** From now on, replicas of these versions fail to start. */
  ServiceModel breaking(String... versions) {
    starts =
        each ->
            List.of(versions).contains(each.revision().version().toString())
                ? Phase.FAILED
                : Phase.RUNNING;
    return this;
  }

  /** The versions of the endpoints. */
  List<String> versions() {
    return endpoints().stream().map(each -> each.revision().version().toString()).toList();
  }

  RequestDecisions requests() {
    return new RequestDecisions(state, situation(), new Releases());
  }

  /** Stores the events of a request, which must not be refused. */
  ServiceModel request(Function<RequestDecisions, RequestDecisions.Verdict> request) {
    RequestDecisions.Verdict verdict = request.apply(requests());
    assertThat(verdict.refusal()).isNull();
    verdict.events().forEach(this::apply);
    return this;
  }

  ServiceModel rollBack(@Nullable Version version) {
    ServiceReply.Earlier earlier = (ServiceReply.Earlier) requests().earlier(version);
    return request(rules -> rules.rollBack(earlier.found().revision()));
  }

  ServiceModel mark(int number, String condition) {
    nodes.computeIfPresent(
        node(number), (_, was) -> member(number, was.kind(), was.zone(), condition));
    return this;
  }

  /** Forgets all that the entity does not store. */
  void recover() {
    seen.values().removeIf(each -> !each.hasEnded());
    times = new ServiceTimes();
    reconcile();
  }

  ServiceModel pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      now = now.plusSeconds(1);
      state
          .replicas()
          .forEach(
              each ->
                  answer(
                      each,
                      switch (each.stage()) {
                        case STARTING -> starts.apply(each);
                        case HEALTHY, DRAINING -> Phase.RUNNING;
                        case STOPPING -> Phase.CANCELLED;
                      }));
      reconcile();
    }
    return this;
  }

  void answer(Replica replica, Phase phase) {
    Health health = phase == Phase.RUNNING ? new Health(4000, true, "") : null;
    Observation answer = Observation.of(phase, 1, "boom", health, now);
    seen.merge(
        replica.task(),
        paused.contains(replica.task()) ? answer.asPaused() : answer,
        Observation::then);
  }

  void apply(ServiceEvent event) {
    events.add(event);
    state = state.after(event);
    if (event instanceof ServiceEvent.Started started) {
      assertThat(state.rejection(started.revision())).as("after %s", event).isEmpty();
    }
    if (event instanceof ServiceEvent.Draining) {
      assertThat(endpoints()).as("after %s", event).hasSizeGreaterThanOrEqualTo(state.wanted());
    }
  }

  List<Replica> endpoints() {
    return state.in(Stage.HEALTHY);
  }

  ServiceReply.Description described() {
    return (ServiceReply.Description) new ServiceDescriptions(state, situation()).of(NAME);
  }

  private void reconcile() {
    ServiceDecisions.reconcile(NAME, state, situation()).forEach(this::apply);
  }

  private ServiceSituation situation() {
    Map<NodeId, MemberReport> reports = new TreeMap<>();
    nodes
        .keySet()
        .forEach(
            id ->
                reports.put(
                    id,
                    new MemberReport(
                        id,
                        state.counters().serial(),
                        id.equals(node(1)) ? connections : 0,
                        inUse,
                        "",
                        "")));
    times.advance(state, connections, now);
    return new ServiceSituation(
        nodes,
        Optional.ofNullable(state.rule())
            .map(ServiceRule::tasks)
            .map(this::targets)
            .orElse(Map.of()),
        Fallback.of(state, new Releases(), this::targets).orElse(null),
        seen,
        reports,
        7,
        times);
  }

  private Map<NodeId, Target> targets(ResidentRule rule) {
    FleetView view = new FleetView(List.copyOf(nodes.values()), new Releases());
    return Target.of(rule, rule.range(), view, true);
  }

  /** Any range but that of one version gets the newest. */
  private final class Releases implements FleetView.ReleaseView {
    @Override
    public long logIndex() {
      return 7;
    }

    @Override
    public Optional<ReleaseFacts> resolve(ComponentId component, VersionRange range) {
      Optional<Version> version =
          range.equals(VersionRange.ANY)
              ? Optional.of(newest).filter(_ -> !isYanked)
              : state.revisions().worked().stream()
                  .map(each -> each.revision().version())
                  .filter(each -> range.contains(each) && !withdrawn.contains(each))
                  .findFirst();
      return new Residents.Log(7, version.orElse(null)).resolve(component, range);
    }

    @Override
    public Optional<String> whyNone(ComponentId component, VersionRange range) {
      return Optional.of("yanked");
    }

    @Override
    public ReleaseFacts takenOn(NodeId node, ReleaseFacts release, VersionRange range) {
      return release;
    }

    @Override
    public FleetView.Besides besides(NodeId node, ReleaseFacts release) {
      return FleetView.Besides.NOTHING;
    }
  }
}
