package io.mycelium.actors.fleet;

import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.witness.Endorsement;
import io.mycelium.actors.witness.WitnessGrant;
import io.mycelium.api.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;

/** A supervisor's state and observation under a clock of the test's own; preloading is instant. */
final class RoleFleet {
  /** A pressure that is no shortage. */
  static final String BUSY = "busy";

  static final PromotionSettings SETTINGS =
      PromotionSettings.from(ConfigFactory.defaultReference());
  static final FleetEvent.PromotionStarted STARTED =
      new FleetEvent.PromotionStarted(
          node(4), 1, 4, NodeKind.DYNAMIC_SCLEROTIUM, node(1), RoleReason.LOSS, "lost", 9);
  static final WitnessGrant GRANT =
      new WitnessGrant(List.of(node(2)), List.of(new Endorsement("a2V5", "c2ln")));

  final List<FleetEvent> log = new ArrayList<>();
  final Set<NodeId> revoked = new HashSet<>();
  FleetState state = FleetState.EMPTY;
  Map<NodeId, Long> trust = Map.of();

  private final Map<NodeId, Running> running = new HashMap<>();
  private final Map<NodeId, Loss> losses = new HashMap<>();
  private long nowMs = 1_000_000;
  private long changedAtMs = nowMs;

  private record Running(
      String zone, String machine, long sinceMs, String shortage, long steadySinceMs) {}

  private record Loss(long atMs, boolean orderly) {}

  /** One node for each place, which is a zone's letter and a machine's digit. */
  RoleFleet(String... places) {
    for (int i = 0; i < places.length; i++) {
      start(i + 1, places[i]);
    }
  }

  static NodeId node(int number) {
    return new NodeId("%064x".formatted(number));
  }

  void start(int number, String place) {
    NodeId id = node(number);
    long incarnation = state.node(id).map(FleetState.Node::incarnation).orElse(0L) + 1;
    running.put(id, new Running(place.substring(0, 1), place, nowMs, "", nowMs));
    losses.remove(id);
    store(
        FleetDecisions.joined(
            state,
            new FleetCommand.NodeJoined(
                id, incarnation, NodeKind.RHIZOMORPH, 1, TestInbox.<FleetReply>create().getRef())));
  }

  void lose(int number, boolean orderly) {
    NodeId id = node(number);
    running.remove(id);
    losses.putIfAbsent(id, new Loss(nowMs, orderly));
    store(FleetDecisions.removed(state, id, state.node(id).orElseThrow().incarnation()));
  }

  void lack(int number, String shortage) {
    running.computeIfPresent(
        node(number),
        (_, is) -> new Running(is.zone(), is.machine(), is.sinceMs(), shortage, nowMs));
  }

  /** Lets the supervisor work for some seconds. */
  RoleFleet run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nowMs += 1_000;
      store(decisions().next());
      FleetEvent.PromotionStarted promotion = state.roles().promotion();
      if (promotion != null) {
        store(decisions().preloaded(promotion, List.of(), List.of()));
      }
    }
    return this;
  }

  /** Lets time pass while the supervisor does nothing. */
  void skip(int seconds) {
    nowMs += 1_000L * seconds;
  }

  RoleReply ask(Function<RoleRequests, RoleRequests.Verdict> request) {
    RoleRequests.Verdict verdict = request.apply(new RoleRequests(state, seen(), SETTINGS));
    store(verdict.events());
    return verdict.reply();
  }

  RoleDecisions decisions() {
    return new RoleDecisions(state, seen(), SETTINGS);
  }

  void store(List<FleetEvent> events) {
    for (FleetEvent event : events) {
      state = state.after(event);
      log.add(event);
      changedAtMs = event instanceof FleetEvent.OfKind ? nowMs : changedAtMs;
    }
  }

  List<Integer> sclerotia() {
    return state.sclerotia().stream().map(id -> Integer.parseInt(id.value(), 16)).toList();
  }

  NodeKind kind(int number) {
    return state.node(node(number)).orElseThrow().kind();
  }

  <E> List<E> events(Class<E> type) {
    return log.stream().filter(type::isInstance).map(type::cast).toList();
  }

  Observation seen() {
    Map<NodeId, Vitals> heard = new HashMap<>();
    running.forEach(
        (id, is) ->
            heard.put(
                id,
                new Vitals(
                    is.zone(),
                    is.machine(),
                    nowMs - is.sinceMs(),
                    false,
                    is.shortage().equals(BUSY) ? "" : is.shortage(),
                    is.shortage(),
                    nowMs - is.steadySinceMs())));
    Map<NodeId, Observation.Absence> absent = new HashMap<>();
    losses.forEach(
        (id, loss) -> absent.put(id, new Observation.Absence(nowMs - loss.atMs(), loss.orderly())));
    absent.keySet().retainAll(state.sclerotia());
    return new Observation(nowMs, heard, absent, revoked, nowMs - changedAtMs, trust);
  }
}
