package io.mycelium.node.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.placement.TaskMemory;
import io.mycelium.actors.task.TaskActivity;
import io.mycelium.actors.task.TaskActivity.Kind;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.Records;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TaskProblemsTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final NodeId NODE = new NodeId("a".repeat(NodeId.LENGTH));
  private final Map<TaskId, TaskActivity> here = new HashMap<>();
  private final Map<TaskId, TaskActivity> elsewhere = new HashMap<>();
  private Findings findings = Findings.NONE;
  private TaskFindings heldUp = TaskFindings.NONE;
  private Set<NodeId> members = Set.of(NODE, new NodeId("b".repeat(NodeId.LENGTH)));
  private boolean complete = true;

  private static void add(Map<TaskId, TaskActivity> member, String task, Kind kind) {
    add(member, TaskOrigin.claimedBy(new TaskId(task)), kind);
  }

  private static void add(Map<TaskId, TaskActivity> member, TaskOrigin origin, Kind kind) {
    member.put(
        origin.task(),
        new TaskActivity(
            origin,
            kind,
            new ComponentId("app"),
            Instant.EPOCH,
            kind == Kind.NO_NODE ? List.of() : List.of(NODE)));
  }

  private List<String> listed(long minute) {
    Instant now = Instant.ofEpochSecond(60 * minute);
    List<TaskProblems.Report> reports =
        Stream.of(here, elsewhere)
            .map(open -> Json.write(TaskProblems.report(open, Set.of(), LIMIT, now)))
            .map(json -> Records.read(Json.literal(json), TaskProblems.Report.class))
            .toList();
    heldUp = heldUp.after(complete ? reports : reports.subList(0, 1), members, LIMIT, now);
    findings = findings.after(heldUp.found(), now);
    return findings.listed().stream().map(Problem::id).toList();
  }

  @Test
  void task_thatNeverFits_isListedWhileSmallerOnesRun() {
    add(here, "large", Kind.NO_ROOM);
    add(here, "small", Kind.WORKING);
    assertThat(listed(5)).containsExactly("task-stuck:task/large");
  }

  @Test
  void task_isListed_ifTheRunningOnesFreeTooLittleMemory() {
    add(here, "large", Kind.QUEUED, new TaskMemory(Map.of(), 0, Map.of(NODE, 100L)));
    hold(here, "service.web.1", "web", 500, 0);
    hold(elsewhere, "shares-the-service", "web", 500, 0);
    hold(here, "small", "app", 60, 0);
    hold(elsewhere, "other", "app", 60, 40);
    assertThat(listed(5)).isEmpty();
    assertThat(listed(6)).isEmpty();

    hold(elsewhere, "other", "app", 60, 39);
    assertThat(listed(7)).as("the node may not have reported freed memory yet").isEmpty();
    assertThat(listed(8)).containsExactly("task-stuck:task/large");
  }

  private static void hold(
      Map<TaskId, TaskActivity> member,
      String task,
      String component,
      long slotBytes,
      long ownBytes) {
    add(
        member,
        task,
        Kind.WORKING,
        new TaskMemory(Map.of(new ComponentId(component), slotBytes), ownBytes, Map.of()));
  }

  private static void add(
      Map<TaskId, TaskActivity> member, String task, Kind kind, TaskMemory memory) {
    TaskOrigin origin = TaskOrigin.claimedBy(new TaskId(task));
    member.put(
        origin.task(),
        new TaskActivity(
            origin, kind, new ComponentId("app"), Instant.EPOCH, List.of(NODE), memory));
  }

  @Test
  void heldUpTasks_areListedUnderTheirWork_afterTheLimit() {
    Stream.of("report.manual-1", "job.nightly.20270104T0000Z.7", "job.batch.1", "resident.agent.3")
        .forEach(task -> add(here, task, Kind.NO_NODE));
    add(elsewhere, "job.batch.2", Kind.NO_NODE);
    add(here, "step." + "0".repeat(40) + ".1", Kind.PREPARING);
    add(here, "single", Kind.FAILING);
    add(here, "reader", Kind.AWAITING_FILES);
    add(here, "long", Kind.WORKING);
    add(here, "later", Kind.PASSIVE);

    assertThat(listed(4)).isEmpty();
    assertThat(listed(5))
        .containsExactlyInAnyOrder(
            "schedule-failing:schedule/report",
            "schedule-failing:schedule/nightly",
            "job-failed:job/batch",
            "resident-failing:resident/agent",
            "task-stuck:steps/app",
            "task-stuck:task/reader",
            "task-stuck:task/single");
  }

  @Test
  void queuedWork_isListedOnlyBehindEndlessWork_untilItRuns() {
    add(here, "job.batch.2", Kind.QUEUED);
    add(here, "service.web.1", Kind.WORKING);
    add(elsewhere, "long", Kind.WORKING);
    assertThat(listed(60)).isEmpty();
    elsewhere.clear();
    complete = false;
    assertThat(listed(61)).as("a member has not reported").isEmpty();
    complete = true;
    assertThat(listed(62)).containsExactly("job-failed:job/batch");
    add(elsewhere, "small", Kind.WORKING);
    assertThat(listed(63)).containsExactly("job-failed:job/batch");
    add(elsewhere, "job.batch.1", Kind.WORKING);
    assertThat(listed(64)).isEmpty();
  }

  @Test
  void task_atTheLimitOfVersions_isListed_althoughItsNodeIsBusy() {
    add(here, "old", Kind.WORKING);
    add(here, "new", Kind.VERSION_LIMIT);

    assertThat(listed(5)).containsExactly("task-stuck:task/new");
  }

  @Test
  void task_whoseIdOnlyLooksLikeThatOfOtherWork_isListedUnderItsOwnName() {
    add(here, new TaskOrigin.Direct(new TaskId("job.a.1")), Kind.NO_NODE);
    add(here, new TaskOrigin.Direct(new TaskId("service.a.1")), Kind.NO_NODE);

    assertThat(listed(5))
        .containsExactlyInAnyOrder("task-stuck:task/job.a.1", "task-stuck:task/service.a.1");
  }

  @Test
  void manyTasks_areCounted() {
    IntStream.range(0, 200).forEach(number -> add(here, "t" + number, Kind.NO_NODE));
    assertThat(listed(5)).hasSize(TaskProblems.MAX_REPORTED + 1).contains("task-stuck:tasks");
  }

  @Test
  void task_thatGetsANode_isNotListedWhileItQueuesThere() {
    add(here, "second", Kind.NO_NODE);
    assertThat(listed(5)).containsExactly("task-stuck:task/second");
    add(here, "first", Kind.WORKING);
    add(here, "second", Kind.QUEUED);
    assertThat(listed(6)).isEmpty();
  }

  @Test
  void pausedTask_isListedAfterTheLimit() {
    add(here, "long", Kind.PAUSED);
    assertThat(listed(4)).isEmpty();
    assertThat(listed(5)).containsExactly("task-stuck:task/long");
  }

  @Test
  void queuedWork_isNotListed_whileTheEntityOfARunningTaskMoves() {
    add(here, "second", Kind.QUEUED);
    add(elsewhere, "first", Kind.WORKING);
    assertThat(listed(60)).isEmpty();
    elsewhere.clear();
    members = Set.of(NODE, new NodeId("c".repeat(NodeId.LENGTH)));
    assertThat(listed(61)).isEmpty();
    add(here, "first", Kind.WORKING);
    assertThat(listed(62)).isEmpty();
  }
}
