package io.mycelium.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class TaskMetricsTest {
  private static final TaskId TASK = new TaskId("t");
  private static final NodeId NODE = new NodeId("1".repeat(NodeId.LENGTH));
  private static final Cause CAUSE = Cause.of("operator", "submit");
  private static final Work WORK =
      new Work(
          "run",
          new byte[7],
          Work.Requirements.NONE,
          new Work.OnCutOff.Stop(),
          Duration.ofHours(1));
  private static final TaskEvent SUBMITTED =
      new TaskEvent.Submitted(
          TASK,
          new NetworkTask.ManageStorage(VersionRange.ANY, WORK),
          Digest.of(new byte[0]),
          CAUSE);

  private final AtomicLong seconds = new AtomicLong();
  private final TaskMetrics metrics =
      new TaskMetrics(() -> Duration.ofSeconds(seconds.get()).toNanos());
  private TaskState state = new TaskState.Absent();

  /** A write that begins at this second and takes one. */
  private void write(long second, TaskEvent... events) {
    seconds.set(second);
    Consumer<TaskState> stored = metrics.writing(TASK);
    for (TaskEvent event : events) {
      state = state.after(event);
    }
    seconds.incrementAndGet();
    stored.accept(state);
  }

  private static TaskEvent placed(long attempt) {
    return new TaskEvent.Placed(attempt, NODE, 1, List.of());
  }

  private List<String> lines() throws IOException {
    return ExpositionTest.lines(metrics.counts(), metrics.histograms());
  }

  @Test
  void input_countsOnlyWhileItsTaskWaits() {
    write(0, SUBMITTED);
    assertThat(metrics.waitingInputBytes()).isEqualTo(7);
    write(9, placed(1));
    assertThat(metrics.waitingInputBytes()).isZero();
  }

  @Test
  void placement_ofEachAttempt_takesFromItsWaitToItsWrite() throws IOException {
    write(0, SUBMITTED);
    write(9, placed(1));
    write(20, new TaskEvent.Running(1, List.of()));
    write(30, new TaskEvent.AttemptLost(1, "", false), placed(2));
    write(40, new TaskEvent.AttemptLost(2, "", false));
    write(139, placed(3));

    assertThat(lines())
        .contains(
            "mycelium_placement_duration_seconds_count 3",
            "mycelium_placement_duration_seconds_sum 111.0",
            "mycelium_tasks{state=\"placed\"} 1.0",
            "mycelium_tasks{state=\"submitted\"} 0.0");
  }

  @Test
  void task_thatIsRetried_finishesTwice() throws IOException {
    write(0, SUBMITTED);
    write(4, new TaskEvent.Failed(0, ""));
    write(100, new TaskEvent.Retried(0, CAUSE), placed(1));
    write(106, new TaskEvent.Cancelled(1, ""));

    assertThat(lines())
        .contains(
            "mycelium_task_duration_seconds_sum{state=\"failed\"} 5.0",
            "mycelium_task_duration_seconds_sum{state=\"cancelled\"} 7.0",
            "mycelium_tasks_finished_total{state=\"failed\"} 1.0",
            "mycelium_tasks{state=\"placed\"} 0.0");
  }

  @Test
  void task_whoseEntityMoves_isCountedWhereItRecovers() throws IOException {
    write(0, SUBMITTED);
    metrics.left(TASK);
    assertThat(lines()).contains("mycelium_tasks{state=\"submitted\"} 0.0");

    metrics.recovered(TASK, state);
    assertThat(lines()).contains("mycelium_tasks{state=\"submitted\"} 1.0");
  }
}
