package io.mycelium.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test spoils the observation of a sound fleet in the way that one checker must find. */
final class CheckerTest {
  private static final String INSTANCE = "Component|a/c";
  private static final String UP = "{'state':'up','incarnation':1,'kind':'rhizomorph'}";

  private final List<LoggedEvent> events = new ArrayList<>();
  private final Map<String, String> acknowledged = new HashMap<>(Map.of("t", "succeeded"));
  private final Map<String, Map<String, JsonNode>> views = new HashMap<>();
  private final Map<String, JsonNode> live = new HashMap<>();
  private final Map<String, JsonNode> replayed = new HashMap<>();

  private static JsonNode json(String text) {
    return Json.parse(text.replace('\'', '"'));
  }

  private void then(String entity, String type, String fields) {
    events.add(new LoggedEvent(events.size() + 1L, entity, events.size() + 1L, type, json(fields)));
  }

  private void lease(String type, String task) {
    then(
        INSTANCE,
        "component.lease-" + type,
        "{'lease':{'task':'%s','attempt':1,'node':'a','incarnation':1}}".formatted(task));
  }

  private void role(String type, String node, int term) {
    then(
        "Fleet|fleet", "fleet.sclerotium-" + type, "{'node':'%s','term':%d}".formatted(node, term));
  }

  private Observation observed() {
    return new Observation(events, acknowledged, views, live, replayed);
  }

  private void assertFinds(Checker checker, String what) {
    assertThat(checker.violations(observed())).anyMatch(line -> line.contains(what));
  }

  @BeforeEach
  void soundFleet() {
    role("designated", "a", 1);
    role("designated", "b", 2);
    role("designated", "c", 3);
    role("demoted", "c", 4);
    role("promoted", "d", 5);
    then(INSTANCE, "component.registered", "{'incarnation':1}");
    then("Task|t", "task.submitted", "{}");
    then("Task|t", "task.placed", "{'attempt':1}");
    lease("granted", "t");
    then("Task|t", "task.succeeded", "{'attempt':1}");
    lease("released", "t");
    for (String viewer : List.of("a", "b")) {
      views.put(viewer, Map.of("a", json(UP), "b", json(UP)));
    }
    live.put("instances/a/c", json("{'leases':0}"));
    live.put("tasks/t", json("{'state':'succeeded','attempt':1}"));
    replayed.putAll(live);
    assertThat(Checker.all(observed())).isEmpty();
  }

  @Test
  void nothingLost_findsAMissingTaskAndAnotherOutcome() {
    acknowledged.putAll(Map.of("u", "placed", "t", "failed"));
    assertFinds(Checker.NOTHING_LOST, "task u was reported as submitted");
    assertFinds(Checker.NOTHING_LOST, "task t was reported as failed");
  }

  @Test
  void oneOutcome_findsTwoAndNone() {
    then("Task|t", "task.failed", "{'attempt':1}");
    then("Task|u", "task.submitted", "{}");
    acknowledged.put("u", "submitted");
    assertFinds(Checker.ONE_OUTCOME, "Task|t has 2 outcomes instead of 1");
    assertFinds(Checker.ONE_OUTCOME, "Task|u has 0 outcomes instead of 1");
  }

  @Test
  void noStaleEffect_findsAnOldAttemptIncarnationAndTerm() {
    then("Task|u", "task.placed", "{'attempt':1}");
    then("Task|u", "task.attempt-lost", "{'attempt':1}");
    then("Task|u", "task.succeeded", "{'attempt':1}");
    then(INSTANCE, "component.node-lost", "{'incarnation':1}");
    lease("granted", "v");
    then("Node|a", "node.kind-changed", "{'term':4}");
    then("Node|a", "node.kind-changed", "{'term':3}");
    assertFinds(Checker.NO_STALE_EFFECT, "is of attempt 1, but attempt 1 is lost");
    assertFinds(Checker.NO_STALE_EFFECT, "lease of the ended incarnation 1");
    assertFinds(Checker.NO_STALE_EFFECT, "outdated term 3");
  }

  @Test
  void referenceCounts_findAWrongCountAndALeaseThatNobodyUses() {
    live.put("instances/a/c", json("{'leases':1}"));
    assertFinds(Checker.REFERENCE_COUNTS, "counts 1 leases, the log has []");
    lease("granted", "t");
    assertThat(Checker.REFERENCE_COUNTS.violations(observed()))
        .containsExactly("instances/a/c is held by the ended Task|t/1");
  }

  @Test
  void oneHolder_findsAGrantWithoutADemotionAndATermGivenTwice() {
    role("promoted", "e", 5);
    assertFinds(Checker.ONE_HOLDER, "makes 4 holders of 3 roles");
    assertFinds(Checker.ONE_HOLDER, "gives term 5 after 5");
  }

  @Test
  void replay_findsAnotherStateAndAMissingResource() {
    live.put("tasks/t", json("{'state':'succeeded','attempt':2}"));
    replayed.remove("instances/a/c");
    assertFinds(Checker.REPLAY, "tasks/t is [state=succeeded, attempt=2");
    assertFinds(Checker.REPLAY, "but its replay is unknown");
  }

  @Test
  void convergence_findsDisagreementAndANodeThatAllSeeDown() {
    JsonNode lost = json("{'state':'lost'}");
    views.put("a", Map.of("a", json(UP), "b", lost));
    views.put("b", Map.of("a", json(UP.replace('1', '2')), "b", lost));
    assertFinds(Checker.CONVERGENCE, "node a is seen as");
    assertFinds(Checker.CONVERGENCE, "node b is seen as [[state=lost");
  }

  @Test
  void plan_ofASeed_isAlwaysTheSame_andHasEachKind() {
    List<RandomFaults.Round> plan = RandomFaults.plan(7, 100, 5);

    assertThat(plan).isEqualTo(RandomFaults.plan(7, 100, 5));
    assertThat(plan).isNotEqualTo(RandomFaults.plan(8, 100, 5));
    assertThat(plan.stream().flatMap(round -> round.kinds().stream()))
        .hasSize(100)
        .hasSameElementsAs(RandomFaults.FOR_ANY_FLEET);
  }

  @Test
  void planSparing_hasEachKind_andNoFaultForTheSparedNode() {
    List<RandomFaults.Round> plan = RandomFaults.planSparing(7, 10, 3, 1);

    assertThat(plan).isEqualTo(RandomFaults.planSparing(7, 10, 3, 1));
    assertThat(plan).allMatch(round -> round.order().indexOf(1) == 2);
    assertThat(plan.stream().flatMap(round -> round.kinds().stream()))
        .hasSize(40)
        .hasSameElementsAs(EnumSet.range(FaultKind.KILL_NODE, FaultKind.CLOCK_BEHIND));
  }

  @Test
  void strikingTheStore_addsTheOtherKinds_inPlaceOfTheThirdFault() {
    List<RandomFaults.Round> plan = RandomFaults.planSparing(7, 4, 3, 1);

    assertThat(RandomFaults.strikingTheStore(plan))
        .allMatch(round -> round.kinds().size() == 4)
        .extracting(round -> round.kinds().get(2))
        .containsExactly(
            FaultKind.STORE_POWER_OFF,
            FaultKind.STORE_FULL_DISK,
            plan.get(2).kinds().get(2),
            FaultKind.STORE_POWER_OFF);
  }
}
