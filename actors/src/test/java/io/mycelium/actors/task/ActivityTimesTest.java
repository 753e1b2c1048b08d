package io.mycelium.actors.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.TaskMemory;
import io.mycelium.actors.task.TaskActivity.Kind;
import io.mycelium.actors.task.body.BodyDigest;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ActivityTimesTest {
  private static final NodeId NODE = Tasks.node(1);
  private final ActivityTimes times = new ActivityTimes();
  private final AttemptProgress memory = new AttemptProgress(1, 0);
  private TaskState state = new TaskState.Absent();
  private FleetView view = Tasks.fleetOf(1);

  private static Instant minute(long minute) {
    return Instant.ofEpochSecond(60 * minute);
  }

  private void store(long minute, TaskEvent event) {
    state = state.after(event);
    times.applied(state, minute(minute));
  }

  private void submit(NetworkTask body) {
    store(0, new TaskEvent.Submitted(Tasks.TASK, body, BodyDigest.of(body), Tasks.CAUSE));
  }

  private void place(long minute, long attempt) {
    store(minute, new TaskEvent.Placed(attempt, NODE, 1, List.of()));
  }

  private void start(long minute, long attempt) {
    place(minute, attempt);
    store(
        minute, new TaskEvent.Running(attempt, List.of(Tasks.lease(attempt, NODE, Tasks.SEARCH))));
  }

  private void expect(long minute, Kind kind, long since) {
    assertThat(times.of((TaskState.Open) state, memory, view, minute(minute)))
        .extracting(TaskActivity::kind, TaskActivity::since)
        .containsExactly(kind, minute(since));
  }

  @Test
  void program_hasNoRoom_onlyIfServicesLeaveTooLittleOnEveryNode() {
    view = Tasks.fleetOf(2);
    NodeOffer older = new NodeOffer(List.of(), 1_000, 0);
    submit(Tasks.search());
    start(1, 1);
    var _ =
        memory.progress(
            new RunnerReport.Progress(Tasks.TASK, 1, 0, "", "", true, null, 64, null, false), 0);
    view.capabilities().putOffer(NODE, older.leavingForTasks(63));

    for (NodeOffer other : List.of(older, older.leavingForTasks(64))) {
      view.capabilities().putOffer(Tasks.node(2), other);
      expect(9, Kind.QUEUED, 1);
    }
    view.capabilities().putOffer(Tasks.node(2), older.leavingForTasks(0));
    expect(9, Kind.NO_ROOM, 1);
  }

  @Test
  void attempt_isHeldUp_whileItsTriesToFetchOrStoreAFileKeepFailing() {
    submit(Tasks.search());
    start(1, 1);
    memory.progress(0, "fetching input 1 of 2 (try 1): waits, because a node is down");
    expect(2, Kind.AWAITING_FILES, 2);
    memory.progress(0, "item 7: fetching input 1 of 2 (try 90): 0 of 900 MiB");
    expect(9, Kind.AWAITING_FILES, 2);
    memory.progress(0, "item 7: fetching input 1 of 2 (try 90): 800 of 900 MiB");
    expect(11, Kind.WORKING, 1);

    memory.progress(1, "storing the outputs (try 1): waits, because a node is down");
    expect(12, Kind.AWAITING_FILES, 12);
    memory.progress(1, "copying the inputs (try 1): waits, because other attempts take the room");
    expect(13, Kind.WORKING, 1);

    memory.progress(0, "accessing a stored file (try 1): waits, because a node is down");
    expect(14, Kind.AWAITING_FILES, 14);
  }

  @Test
  void task_withoutAFittingNode_isHeldUpFromItsTimeOn() {
    submit(Tasks.with("where=disk=ssd at=" + minute(60)));
    expect(59, Kind.PASSIVE, 0);
    expect(70, Kind.NO_NODE, 60);
  }

  @Test
  void task_afterAnother_waitsFromItsSuccessOn() {
    submit(Tasks.with("after=first"));
    expect(59, Kind.PASSIVE, 0);
    store(60, new TaskEvent.PredecessorSucceeded(new TaskId("first"), List.of()));
    expect(70, Kind.QUEUED, 60);
  }

  @Test
  void task_thatLacksOnlyFreeMemory_isQueued_untilItsReleaseIsGone() {
    submit(Tasks.search(Tasks.demanding(new Work.Requirements(Tasks.GIB, null, null))));
    expect(9, Kind.QUEUED, 0);
    view = Tasks.fleet(view.nodes());
    expect(9, Kind.NO_NODE, 0);
  }

  @Test
  void memory_isMissingWhileTheTaskWaits_andHeldWhileItRuns() {
    submit(Tasks.search(Tasks.demanding(new Work.Requirements(Tasks.GIB, null, null))));
    assertThat(times.of((TaskState.Open) state, memory, view, minute(1)).memory())
        .isEqualTo(new TaskMemory(Map.of(), 0, Map.of(NODE, Tasks.GIB / 4)));
    start(2, 1);
    assertThat(times.of((TaskState.Open) state, memory, view, minute(2)).memory())
        .isEqualTo(new TaskMemory(Map.of(Tasks.SEARCH, Tasks.GIB / 4), Tasks.GIB, Map.of()));
  }

  @Test
  void preparation_countsFromItsLastProgress_acrossAttempts() {
    submit(Tasks.search());
    place(30, 1);
    expect(31, Kind.PREPARING, 30);
    memory.preparing(new ComponentId("app"), "downloading", 0.5);
    expect(32, Kind.PREPARING, 32);
    store(45, new TaskEvent.AttemptLost(1, "not prepared", false));
    expect(45, Kind.PREPARING, 32);
    place(45, 2);
    expect(46, Kind.PREPARING, 32);
  }

  @Test
  void failures_endOnlyWhenAnAttemptOutlastsThem() {
    submit(Tasks.with("retries=9"));
    for (int attempt = 1; attempt <= 3; attempt++) {
      start(20L * attempt, attempt);
      expect(20L * attempt, Kind.WORKING, 20L * attempt);
      store(
          20L * attempt + 19,
          new TaskEvent.AttemptFailed(attempt, "boom", attempt, Duration.ofSeconds(1)));
    }
    start(80, 4);
    expect(100, Kind.FAILING, 39);
    expect(120, Kind.WORKING, 80);
  }

  @Test
  void attempt_thatWaitsOnItsNode_isQueued() {
    submit(Tasks.search());
    start(1, 1);
    var _ =
        memory.progress(
            new RunnerReport.Progress(Tasks.TASK, 1, 0, "", "", true, null, 1, null, false), 0);
    expect(9, Kind.QUEUED, 1);
  }

  @Test
  void pause_holdsATaskUp_andDoesNotReviveItsEarlierFailures() {
    submit(Tasks.search());
    for (long attempt = 1; attempt <= 3; attempt++) {
      start(attempt, attempt);
      store(attempt, new TaskEvent.AttemptLost(attempt, "lost", false));
    }
    start(4, 4);
    store(4, new TaskEvent.Adoptable(4, "a1", false, minute(4)));
    store(60, new TaskEvent.Paused(4, "lost", Duration.ZERO, minute(60), minute(600), true));
    expect(70, Kind.PAUSED, 60);

    store(
        71,
        new TaskEvent.Adopted(
            4, List.of(Tasks.lease(4, NODE, Tasks.SEARCH)), Duration.ZERO, minute(71)));
    expect(72, Kind.WORKING, 4);
  }

  @Test
  void preparation_advancesWithALargeDownload_afterASmallOneHasEnded() {
    submit(Tasks.search());
    place(0, 1);
    memory.preparing(new ComponentId("app"), "downloading", 1);
    expect(1, Kind.PREPARING, 1);
    memory.preparing(new ComponentId("image"), "downloading", 0.4);
    expect(7, Kind.PREPARING, 7);
    memory.preparing(new ComponentId("app"), "loading", 1);
    expect(8, Kind.PREPARING, 7);
  }
}
