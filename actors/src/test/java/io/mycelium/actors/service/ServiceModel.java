package io.mycelium.actors.service;

import static io.mycelium.actors.resident.Residents.ONE;
import static io.mycelium.actors.resident.Residents.member;
import static io.mycelium.actors.resident.Residents.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.resident.Observation;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.Residents;
import io.mycelium.actors.resident.Target;
import io.mycelium.actors.service.Replica.Stage;
import io.mycelium.actors.task.FleetView;
import io.mycelium.actors.task.FleetView.NodeFacts;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.health.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
  Function<Replica, Phase> starts = _ -> Phase.RUNNING;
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
    seen.merge(replica.task(), Observation.of(phase, 1, "boom", health, now), Observation::then);
  }

  void apply(ServiceEvent event) {
    events.add(event);
    state = state.after(event);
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
        targets(
            Optional.ofNullable(state.rule()).map(ServiceRule::tasks), isYanked ? null : newest),
        targets(state.fallback(), newest),
        seen,
        reports,
        7,
        times);
  }

  private Map<NodeId, Target> targets(Optional<ResidentRule> rule, @Nullable Version release) {
    FleetView view = new FleetView(List.copyOf(nodes.values()), new Residents.Log(7, release));
    return rule.map(is -> Target.of(is, is.range(), view, true)).orElse(Map.of());
  }
}
