package io.mycelium.actors.resident;

import static io.mycelium.actors.resident.Residents.NAME;
import static io.mycelium.actors.resident.Residents.ONE;
import static io.mycelium.actors.resident.Residents.TWO;
import static io.mycelium.actors.resident.Residents.member;
import static io.mycelium.actors.resident.Residents.node;
import static io.mycelium.actors.resident.Residents.rule;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.health.Health;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ResidentDecisionsTest {
  private final Map<TaskId, Observation> seen = new HashMap<>();
  private final CapabilityBoard capabilities = new CapabilityBoard();
  private List<NodeFacts> members = List.of(member(1), member(2), member(3));
  private @Nullable Version newest = ONE;
  private ResidentState state = ResidentState.EMPTY;
  private Duration now = Duration.ZERO;

  private Situation situation() {
    FleetView view =
        new FleetView(members, new Residents.Log(7, newest), FleetView.Load.NONE, capabilities);
    ResidentRule rule = Objects.requireNonNull(state.rule());
    return new Situation(Target.of(rule, rule.range(), view, true), seen, 7, now);
  }

  /** One round after some seconds; its events in short, with the nodes' numbers. */
  private List<String> round(long seconds) {
    now = now.plusSeconds(seconds);
    List<ResidentEvent> events = ResidentDecisions.reconcile(NAME, state, situation());
    events.forEach(event -> state = state.after(event));
    return events.stream()
        .map(
            event ->
                switch (event) {
                  case ResidentEvent.TaskStarted e -> "start " + of(e.node()) + " " + e.version();
                  case ResidentEvent.TaskStopping e -> "stop " + of(e.node());
                  case ResidentEvent.TaskEnded e -> "ended " + of(e.node());
                  default -> event.getClass().getSimpleName();
                })
        .toList();
  }

  private static int of(NodeId node) {
    return Integer.parseInt(node.value(), 16);
  }

  private void answer(Phase phase, int... nodes) {
    for (int number : nodes) {
      TaskId task = Objects.requireNonNull(state.runs().get(node(number))).task();
      seen.merge(task, Observation.of(phase, 1, "boom\n at Main", null, now), Observation::then);
    }
  }

  private void set(ResidentRule rule) {
    state = state.after(new ResidentEvent.RuleSet(rule));
  }

  private void runningEverywhere() {
    set(rule("all", "serve"));
    assertThat(round(0)).containsExactly("start 1 1.0.0", "start 2 1.0.0", "start 3 1.0.0");
    answer(Phase.RUNNING, 1, 2, 3);
    assertThat(round(5)).isEmpty();
  }

  private String status() {
    var shown = (ResidentReply.Description) ResidentDescriptions.of(NAME, state, situation());
    return shown.status() + " " + shown.reason().replaceFirst("0{63}", "node ");
  }

  private void checked(boolean healthy) {
    Health health = new Health(8000, healthy, healthy ? "" : "status 503");
    state.runs().values().stream()
        .filter(run -> run.version().equals(TWO))
        .forEach(
            run ->
                seen.merge(
                    run.task(),
                    Observation.of(Phase.RUNNING, 1, "", health, now),
                    Observation::then));
  }

  @Test
  void pausedTask_onALostNode_isKept_andHoldsUpNoUpdate() {
    runningEverywhere();
    seen.computeIfPresent(
        Objects.requireNonNull(state.runs().get(node(3))).task(), (_, last) -> last.asPaused());
    members = List.of(member(1), member(2));

    assertThat(round(60)).isEmpty();
    assertThat(status()).isEqualTo("RUNNING node 3: its task is paused until the node returns");
    newest = TWO;
    assertThat(round(1)).containsExactly("stop 1");
  }

  @Test
  void update_inBatches_waitsUntilEachIsHealthy() {
    runningEverywhere();
    ResidentRule rule = rule("all", "serve");
    set(new ResidentRule(rule.component(), rule.range(), rule.work(), rule.selector(), 2));
    assertThat(round(1)).isEmpty();

    newest = TWO;
    assertThat(round(1)).containsExactly("stop 1", "stop 2");
    answer(Phase.CANCELLED, 1, 2);
    assertThat(round(1)).containsExactly("ended 1", "ended 2", "start 1 2.0.0", "start 2 2.0.0");
    checked(false);
    assertThat(round(30)).isEmpty();
    checked(true);
    assertThat(round(4)).isEmpty();
    assertThat(round(1)).containsExactly("stop 3");
  }

  @Test
  void update_inABatchOfSeveralWrites_neverHasMoreUnsteadyTasksThanTheBatch() {
    members = IntStream.rangeClosed(1, 200).mapToObj(number -> member(number)).toList();
    ResidentRule rule = rule("all", "serve");
    set(new ResidentRule(rule.component(), rule.range(), rule.work(), rule.selector(), 100));
    assertThat(rounds(7)).hasSize(200);
    answer(Phase.RUNNING, IntStream.rangeClosed(1, 200).toArray());
    assertThat(round(5)).isEmpty();

    newest = TWO;
    assertThat(rounds(5)).isEqualTo(stops(1, 96));
    answer(Phase.CANCELLED, IntStream.rangeClosed(1, 96).toArray());
    assertThat(rounds(10)).hasSize(2 * 96).noneMatch(event -> event.startsWith("stop"));
    answer(Phase.RUNNING, IntStream.rangeClosed(1, 40).toArray());
    assertThat(rounds(10)).isEqualTo(stops(97, 128));
  }

  private List<String> rounds(int count) {
    return IntStream.range(0, count).mapToObj(_ -> round(1)).flatMap(List::stream).toList();
  }

  private static List<String> stops(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj(number -> "stop " + number).toList();
  }

  @Test
  void sclerotia_followPromotionAndDemotion() {
    members = List.of(member(1, NodeKind.DEDICATED_SCLEROTIUM, "north", "up"), member(2));
    set(rule("Sclerotia", "serve"));
    assertThat(round(0)).containsExactly("start 1 1.0.0");

    members = List.of(members.getFirst(), member(2, NodeKind.DYNAMIC_SCLEROTIUM, "north", "up"));
    assertThat(round(1)).containsExactly("start 2 1.0.0");

    members = List.of(members.getFirst(), member(2));
    assertThat(round(1)).containsExactly("stop 2");
    answer(Phase.CANCELLED, 2);
    assertThat(round(1)).containsExactly("ended 2");
    assertThat(state.runs()).containsOnlyKeys(node(1));
  }

  @Test
  void selector_thatMatchesNothing_waitsAndSaysSo() {
    set(rule("zone=south", "serve"));
    assertThat(round(0)).isEmpty();
    assertThat(status()).startsWith("WAITING no node matches zone=south");

    members = List.of(member(1), member(4, NodeKind.RHIZOMORPH, "south", "up"));
    assertThat(round(1)).containsExactly("start 4 1.0.0");
  }

  @Test
  void failure_restartsAfterABackoffThatDoublesUntilATaskHasLasted() {
    set(rule("node=1", "serve"));
    assertThat(round(0)).containsExactly("start 1 1.0.0");
    for (long backoff : List.of(1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300)) {
      answer(Phase.FAILED, 1);
      assertThat(round(backoff - 1)).containsExactly("ended 1");
      assertThat(round(1)).containsExactly("start 1 1.0.0");
    }
    assertThat(status()).isEqualTo("FAILING node 1: boom; failure 11, backoff PT5M");

    answer(Phase.RUNNING, 1);
    assertThat(round(60)).isEmpty();
    assertThat(status()).isEqualTo("RUNNING ");
    answer(Phase.SUCCEEDED, 1);
    assertThat(round(1)).containsExactly("ended 1", "start 1 1.0.0");
    assertThat(status()).contains("the operation returned");
  }

  @Test
  void update_goesOneNodeAtATimeAndHaltsWhereItFails() {
    runningEverywhere();
    newest = TWO;
    assertThat(round(1)).containsExactly("stop 1");
    assertThat(round(60)).isEmpty();
    answer(Phase.CANCELLED, 1);
    assertThat(round(1)).containsExactly("ended 1", "start 1 2.0.0");
    answer(Phase.RUNNING, 1);
    assertThat(round(4)).isEmpty();
    assertThat(status()).startsWith("UPDATING node 2 (and 1 more): version 2.0.0 replaces 1.0.0");
    assertThat(round(1)).containsExactly("stop 2");
    answer(Phase.CANCELLED, 2);
    assertThat(round(1)).containsExactly("ended 2", "start 2 2.0.0");

    answer(Phase.FAILED, 2);
    assertThat(round(60)).containsExactly("ended 2", "start 2 2.0.0");
    assertThat(round(60)).isEmpty();

    answer(Phase.FAILED, 2);
    newest = ONE;
    assertThat(round(0)).containsExactly("ended 2", "stop 2", "start 2 1.0.0");
  }

  @Test
  void update_afterARecovery_stopsNothingBeforeTheTasksHaveAnswered() {
    runningEverywhere();
    seen.clear();
    set(rule("all", "other"));

    assertThat(round(60)).isEmpty();
    answer(Phase.RUNNING, 1, 2, 3);
    assertThat(round(5)).containsExactly("stop 1");
  }

  @Test
  void anotherSelector_leavesTheTasksOfNodesThatStillMatch() {
    runningEverywhere();
    set(rule("node=1, 2", "serve"));

    assertThat(round(1)).containsExactly("stop 3");
    answer(Phase.CANCELLED, 3);
    assertThat(round(60)).containsExactly("ended 3");
  }

  @Test
  void residentThatKeepsData_startsStaysAndRestartsOnADrainedNode() {
    newest = Residents.KEEPS_DATA;
    members = List.of(member(1, NodeKind.RHIZOMORPH, "north", "drained"));
    set(Residents.rule("all", "serve"));

    assertThat(round(1)).containsExactly("start 1 3.0.0");
    answer(Phase.RUNNING, 1);
    assertThat(round(10)).isEmpty();
    answer(Phase.FAILED, 1);
    assertThat(round(10)).containsExactly("ended 1", "start 1 3.0.0");
  }

  @Test
  void drainedNodeStops_unreachableOneStays_lostOneStopsOnceItsTaskIsDown() {
    runningEverywhere();
    members =
        List.of(
            member(1, NodeKind.RHIZOMORPH, "north", "drained"),
            member(2, NodeKind.RHIZOMORPH, "north", "unreachable"));

    assertThat(round(1)).containsExactly("stop 1");
    answer(Phase.SUBMITTED, 2, 3);
    assertThat(round(1)).containsExactly("stop 3");
  }

  @Test
  void capability_thatANodeLacks_skipsItWithTheRemedy() {
    capabilities.put(node(1), List.of(new Capability("qemu", "")));
    capabilities.put(node(2), List.of(new Capability("qemu", "install it")));
    members = List.of(member(1), member(2));
    set(rule("all", "serve", "qemu"));

    assertThat(round(0)).containsExactly("start 1 1.0.0");
    answer(Phase.RUNNING, 1);
    assertThat(status()).isEqualTo("RUNNING node 2: lacks capability qemu (install it)");
  }

  @Test
  void release_thatWasYanked_startsNothingAndSaysSo() {
    newest = null;
    set(rule("node=1", "serve"));

    assertThat(round(0)).isEmpty();
    assertThat(status()).contains("acme.agent has no release", "yanked");
  }

  @Test
  void removal_endsWhenTheLastTaskHas() {
    runningEverywhere();
    state = state.after(new ResidentEvent.RemovalRequested());

    assertThat(round(1)).containsExactly("stop 1", "stop 2", "stop 3");
    answer(Phase.CANCELLED, 1, 2);
    assertThat(round(1)).containsExactly("ended 1", "ended 2");
    answer(Phase.CANCELLED, 3);
    assertThat(round(1)).containsExactly("ended 3", "Removed");
  }

  @Test
  void selectorAndName_malformed_areRefusedWithTheirValue() {
    for (String on : List.of("", "everywhere", "zone=", "node=", "node=1,,2", "all=1")) {
      assertThatThrownBy(() -> rule(on, "serve")).hasMessageContaining("selector '%s'", on);
    }
    assertThatThrownBy(() -> new ResidentName("a.b")).hasMessageContaining("'a.b'");
    assertThat(TaskOrigin.claimedBy(new ResidentName("Agent").task(3)))
        .isEqualTo(new TaskOrigin.Resident(NAME.value(), 3));
  }
}
