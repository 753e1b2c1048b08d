package io.mycelium.actors.service;

import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.service.Replica.Stage;
import io.mycelium.distribution.Backoff;
import io.mycelium.distribution.Digest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The rules by which a service starts and retires replicas, as a pure function. */
final class ServiceDecisions {
  /** The wait before a revision that has failed is started again. */
  static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

  static final String REMOVAL = "the service is being removed";

  /**
   * The failures in a row that end an update or a restart; the second is on another node, if there
   * is one.
   */
  private static final int ROLLBACK_AFTER = 2;

  /** An update adds one replica for so many that are wanted. */
  private static final int SURGE_DIVISOR = 4;

  /** Bounds the state while old replicas drain. */
  private static final int MAX_TASKS = 2 * Scaling.MAX_REPLICAS;

  /** The most events of one write; the next round handles the rest. */
  private static final int MAX_EVENTS = 32;

  private final ServiceName name;
  private final ServiceSituation situation;
  private final List<ServiceEvent> events = new ArrayList<>();
  private ServiceState state;

  private ServiceDecisions(ServiceName name, ServiceState state, ServiceSituation situation) {
    this.name = name;
    this.state = state;
    this.situation = situation;
  }

  /** The events that bring the replicas nearer to the rule. */
  static List<ServiceEvent> reconcile(
      ServiceName name, ServiceState state, ServiceSituation situation) {
    ServiceRule rule = state.rule();
    if (rule == null) {
      return List.of();
    }
    ServiceDecisions round = new ServiceDecisions(name, state, situation);
    for (Replica replica : state.replicas()) {
      new ReplicaDecisions(rule, round.state, situation).next(replica).ifPresent(round::add);
    }
    if (state.removing()) {
      round.remove();
    } else {
      round.rollBack();
      round.abandonRestart();
      round.scale(rule.scaling());
      round.retire();
      round.fill();
      round.rebalance();
    }
    return round.events.stream().limit(MAX_EVENTS).toList();
  }

  private void remove() {
    state.in(Stage.HEALTHY).forEach(each -> add(new ServiceEvent.Draining(each.task(), REMOVAL)));
    if (state.replicas().isEmpty()) {
      add(new ServiceEvent.Removed());
    }
  }

  private void rollBack() {
    Fallback fallback = situation.fallback();
    if (fallback == null || situation.nodes().keySet().stream().noneMatch(fallback::runsOn)) {
      return;
    }
    situation
        .failures(state)
        .filter(
            last -> last.faults() >= ROLLBACK_AFTER && !last.revision().equals(fallback.revision()))
        .filter(last -> !state.revisions().isProven(last.revision()))
        .filter(
            last ->
                state.rejection(last.revision()).isEmpty()
                    && situation.isAsked(state, last.revision()))
        .ifPresent(
            last ->
                add(
                    new ServiceEvent.RolledBack(
                        last.revision(), fallback.revision(), last.reason())));
  }

  private void abandonRestart() {
    Restart restart = state.restart();
    if (!restart.abandoned()
        && restart.faults() >= ROLLBACK_AFTER
        && state.hasEndpointToRestart()) {
      add(new ServiceEvent.RestartFailed(restart.reason()));
    }
  }

  private void scale(Scaling scaling) {
    int needed = scaling.within(situation.times().needed());
    List<Replica> starting = state.in(Stage.STARTING);
    // A slow start from zero may finish, but a replica without room must not keep all the others.
    boolean mayShrink = starting.isEmpty() || state.in(Stage.HEALTHY).size() >= Math.max(needed, 1);
    if (needed > state.wanted()) {
      add(new ServiceEvent.Scaled(needed, situation.connections()));
    } else if (needed < state.wanted() && mayShrink) {
      add(new ServiceEvent.Scaled(needed, situation.connections()));
      starting.forEach(
          each -> add(new ServiceEvent.Stopping(each.task(), "it is no longer needed")));
    }
  }

  /** Takes replicas out of the endpoints, as long as enough steady ones stay. */
  private void retire() {
    while (state.in(Stage.HEALTHY).size() > state.wanted()) {
      List<Replica> healthy = state.in(Stage.HEALTHY);
      Spread spread = new Spread(healthy);
      Replica next =
          Collections.min(
              healthy,
              Comparator.comparing(situation::isReachable)
                  .thenComparing(this::isCurrent)
                  .thenComparingInt(each -> -spread.load(each.zone(), each.node())));
      if (healthy.stream().filter(each -> !each.equals(next) && situation.isSteady(each)).count()
          < state.wanted()) {
        return;
      }
      add(
          new ServiceEvent.Draining(
              next.task(),
              situation
                  .outdated(state, next)
                  .orElse("%d healthy, %d wanted".formatted(healthy.size(), state.wanted()))));
    }
  }

  /** Starts the replicas that are missing, and the successors of outdated ones. */
  private void fill() {
    int most = state.wanted() + Math.ceilDiv(state.wanted(), SURGE_DIVISOR);
    for (int have = current().size(); have < state.wanted(); have++) {
      String reason =
          live()
              .flatMap(
                  each ->
                      situation
                          .outdated(state, each)
                          .map(why -> "a replica has to go, because " + why)
                          .stream())
              .findFirst()
              .orElse("it had %d of %d replicas".formatted(have, state.wanted()));
      if (live().filter(situation::isReachable).count() >= most || !start(_ -> true, reason)) {
        return;
      }
    }
  }

  /** Starts one more replica where that evens the spread; {@link #retire} completes the move. */
  private void rebalance() {
    if (live().count() == state.wanted()
        && live().allMatch(each -> isCurrent(each) && situation.isSteady(each))) {
      Spread spread = new Spread(current());
      var _ =
          start(
              node -> failedAt(node) < 0 && spread.improvesWith(node),
              "that spreads the replicas more evenly");
    }
  }

  private boolean start(Predicate<NodeFacts> suits, String reason) {
    Spread spread = new Spread(current());
    NodeFacts node =
        situation.nodes().values().stream()
            .filter(each -> situation.obstacle(state, each).isEmpty() && suits.test(each))
            .min(
                Comparator.comparingInt(this::failedAt)
                    .thenComparingInt(each -> spread.load(each.zone(), each.node()))
                    .thenComparing(this::preference))
            .orElse(null);
    if (node == null || backsOff(node) || state.replicas().size() >= MAX_TASKS) {
      return false;
    }
    add(
        new ServiceEvent.Started(
            name.task(state.counters().started() + 1),
            node.node(),
            node.zone(),
            situation.goal(state, node.node()).orElseThrow(),
            situation.logIndex(),
            reason));
    return true;
  }

  /** Differs between services, and brings one back to the node that has its bundle. */
  private String preference(NodeFacts node) {
    return Digest.of((name + "@" + node.node()).getBytes(StandardCharsets.UTF_8)).hex();
  }

  /** The node's position among those on which its revision has failed to start, or -1. */
  private int failedAt(NodeFacts node) {
    return failures(node).map(last -> last.nodes().indexOf(node.node())).orElse(-1);
  }

  private boolean backsOff(NodeFacts node) {
    return !state.revisions().replaced()
        && failures(node)
            .filter(
                last -> situation.times().since(last).compareTo(BACKOFF.after(last.count())) < 0)
            .isPresent();
  }

  private Optional<Revisions.Failures> failures(NodeFacts node) {
    return situation
        .failures(state)
        .filter(last -> situation.goal(state, node.node()).equals(Optional.of(last.revision())));
  }

  private Stream<Replica> live() {
    return Stream.concat(state.in(Stage.HEALTHY).stream(), state.in(Stage.STARTING).stream());
  }

  private List<Replica> current() {
    return live().filter(this::isCurrent).toList();
  }

  private boolean isCurrent(Replica replica) {
    return situation.outdated(state, replica).isEmpty();
  }

  private void add(ServiceEvent event) {
    events.add(event);
    state = state.after(event);
  }
}
