package io.mycelium.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HistoryTest {
  private static final String ITEM = "job.a.1";
  private static final String TASK = "Task|" + ITEM;

  private final List<LoggedEvent> events = new ArrayList<>();

  private HistoryTest then(String entity, String type, Map<String, Object> fields) {
    long place = events.size() + 1L;
    events.add(new LoggedEvent(place, entity, place, type, Json.parse(Json.write(fields))));
    return this;
  }

  private HistoryTest task(String type, long attempt) {
    return then(TASK, "task." + type, Map.of("attempt", attempt, "leases", List.of()));
  }

  private static Map<String, Object> lease(long attempt, String node) {
    return leaseOf(ITEM, attempt, node);
  }

  private static Map<String, Object> leaseOf(String task, long attempt, String node) {
    return Map.of(
        "task", task, "attempt", attempt, "node", node, "component", "c", "generation", 1);
  }

  private HistoryTest lease(String type, long attempt, String node) {
    return then(
        "Component|" + node + "/c",
        "component.lease-" + type,
        Map.of("lease", lease(attempt, node)));
  }

  private HistoryTest runs(long attempt, String node) {
    return then(
        TASK, "task.running", Map.of("attempt", attempt, "leases", List.of(lease(attempt, node))));
  }

  private HistoryTest share(String type, int number, String node, String... used) {
    return then(
        "Component|" + node + "/c",
        "component.lease-" + type,
        Map.of(
            "lease",
            leaseOf("fleet.shared-" + number, Integer.MAX_VALUE, node),
            "used",
            Stream.of(used).map(task -> Map.of("task", task, "attempt", 1)).toList()));
  }

  private void assertWhole() {
    assertThat(History.violations(events)).isEmpty();
  }

  private void assertWrong(String what) {
    assertThat(History.violations(events)).singleElement().asString().contains(what);
  }

  @Test
  void history_ofATaskThatMoved_isWhole() {
    task("placed", 1).lease("granted", 1, "a").runs(1, "a").lease("voided", 1, "a");
    task("attempt-lost", 1).task("placed", 2).lease("granted", 2, "b").runs(2, "b");
    task("succeeded", 2).lease("released", 2, "b");
    assertWhole();
  }

  @Test
  void success_ofALostAttempt_isSeen() {
    task("placed", 1).task("attempt-lost", 1).task("placed", 2).task("succeeded", 1);
    assertWrong("is of attempt 1, but attempt 2 is open");
  }

  @Test
  void success_afterTheLossOfTheLastAttempt_isSeen() {
    task("placed", 1).task("attempt-lost", 1).task("succeeded", 1);
    assertWrong("attempt 1 is lost");
  }

  @Test
  void secondOutcome_isSeen() {
    task("placed", 1).task("succeeded", 1).task("succeeded", 1);
    assertWrong("after the outcome task.succeeded");
  }

  @Test
  void attempt_thatBeginsBesideAnother_isSeen() {
    task("placed", 1).task("placed", 2);
    assertWrong("begins attempt 2 after attempt 1 is open");
  }

  @Test
  void attempt_whoseNumberIsUsedAgain_isSeen() {
    task("placed", 1).task("attempt-lost", 1).task("placed", 1);
    assertWrong("begins attempt 1");
  }

  @Test
  void leasesOfOneAttempt_aliveOnTwoNodes_areSeen() {
    lease("granted", 1, "a").lease("granted", 1, "b");
    assertWrong("leases on two nodes");
  }

  @Test
  void leasesOfOneAttempt_oneAfterTheOther_areWhole() {
    lease("granted", 1, "a").lease("released", 1, "a").lease("granted", 1, "b");
    assertWhole();
  }

  @Test
  void lease_thatEndsTwice_isSeen() {
    lease("granted", 1, "a").lease("released", 1, "a").lease("voided", 1, "a");
    assertWrong("ends a lease that is not active");
  }

  @Test
  void run_underALeaseThatNobodyGranted_isSeen() {
    task("placed", 1).runs(1, "a");
    assertWrong("never granted");
  }

  @Test
  void item_underASharedLease_isWholeBeforeAndAfterItsRecord() {
    share("granted", 1, "a").task("placed", 1).runs(1, "a");
    assertWhole();
    share("shared", 1, "a", ITEM);
    assertWhole();
  }

  @Test
  void item_thatOutlastsASharedLease_isWhole() {
    share("granted", 1, "a").task("placed", 1).runs(1, "a").lease("granted", 1, "a");
    share("shared", 1, "a").lease("released", 1, "a");
    assertWhole();
  }

  @Test
  void item_thatASharedLeaseOmitsAtItsRelease_isSeen() {
    share("granted", 1, "a").task("placed", 1).runs(1, "a").share("shared", 1, "a");
    assertWrong("does not record");
  }

  @Test
  void item_ofALostSharedLease_isNotRequiredOfTheNextOne() {
    share("granted", 1, "a").share("granted", 2, "a").task("placed", 1).runs(1, "a");
    share("shared", 2, "a").share("expired", 1, "a");
    assertWhole();
  }

  @Test
  void item_placedBeforeASharedLeaseIsLost_mayRunAfterwards() {
    share("granted", 1, "a").task("placed", 1).share("expired", 1, "a").share("granted", 2, "a");
    runs(1, "a").share("shared", 2, "a");
    assertWhole();
  }

  @Test
  void item_placedAfterASharedLeaseIsLost_isSeen() {
    share("granted", 1, "a").share("voided", 1, "a").task("placed", 1).runs(1, "a");
    assertWrong("never granted");
  }

  @Test
  void item_underASharedLease_withALeaseOnAnotherNode_isSeen() {
    share("granted", 1, "a").task("placed", 1).runs(1, "a").lease("granted", 1, "b");
    assertWrong("leases on two nodes");
  }

  @Test
  void item_thatTheSharedLeasesOfTwoNodesRecord_isSeen() {
    share("granted", 1, "a").share("granted", 2, "b").task("placed", 1).runs(1, "a");
    share("shared", 1, "a", ITEM).share("shared", 2, "b", ITEM);
    assertWrong("leases on two nodes");
  }

  @Test
  void generation_thatDoesNotGrow_isSeen() {
    then("Component|a/c", "component.load-started", Map.of("generation", 2));
    then("Component|a/c", "component.load-started", Map.of("generation", 2));
    assertWrong("generation 2 after 2");
  }

  @Test
  void incarnation_thatDoesNotGrow_isSeen() {
    then("Node|a", "node.started", Map.of("incarnation", 3));
    then("Node|a", "node.started", Map.of("incarnation", 1));
    assertWrong("incarnation 1 after 3");
  }
}
