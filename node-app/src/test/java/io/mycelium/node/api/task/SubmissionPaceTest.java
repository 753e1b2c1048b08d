package io.mycelium.node.api.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SubmissionPaceTest {
  private static final NetworkTask BODY =
      new NetworkTask.RunComponent(
          new ComponentId("empty"),
          VersionRange.ANY,
          new Work(
              "run",
              new byte[0],
              Work.Requirements.NONE,
              new Work.OnCutOff.Stop(),
              Duration.ofHours(1)));
  private static final TaskEvent PLACED =
      new TaskEvent.Placed(1, new NodeId("1".repeat(NodeId.LENGTH)), 1, List.of());
  private static final TaskEvent RUNNING = new TaskEvent.Running(1, List.of());
  private static final TaskEvent ENDED = new TaskEvent.Cancelled(1, "");

  private final AtomicLong nanos = new AtomicLong();
  private final SubmissionPace pace = new SubmissionPace(nanos::get);
  private final Map<TaskId, TaskState> states = new HashMap<>();

  private void write(String id, TaskEvent... events) {
    TaskId task = new TaskId(id);
    TaskEvent submitted =
        new TaskEvent.Submitted(task, BODY, Digest.of(new byte[0]), Cause.of("olga", "submit"));
    TaskState state = states.getOrDefault(task, new TaskState.Absent().after(submitted));
    for (TaskEvent event : events) {
      state = state.after(event);
    }
    states.put(task, state);
    pace.writing(task).accept(state);
  }

  private void writeMany(String prefix, TaskEvent... events) {
    IntStream.range(0, SubmissionPace.MAX_PENDING).forEach(i -> write(prefix + i, events));
  }

  private void endOne(String id) {
    write(id, PLACED);
    write(id, ENDED);
  }

  @Test
  void submission_whileManyTasksWaitForTheirStart_waitsUntilOneRuns() {
    writeMany("t", PLACED);
    endOne("first");

    assertThat(pace.delay("other")).isEmpty();
    CompletableFuture<Void> delay = CompletableFuture.runAsync(pace.delay("empty").orElseThrow());
    write("t0", RUNNING);

    assertThat(delay).succeedsWithin(Duration.ofSeconds(30));
    assertThat(pace.delay("empty")).isEmpty();
    var _ = pace.writing(new TaskId("t0"));
    assertThat(pace.delay("empty")).isPresent();
    pace.left(new TaskId("t0"));
    assertThat(pace.delay("empty")).isEmpty();
  }

  @Test
  void submission_behindAQueueOfLongTasks_isNotDelayed() {
    writeMany("running", PLACED, RUNNING);
    writeMany("queued");
    endOne("first");

    assertThat(pace.delay("empty")).isEmpty();
  }

  @Test
  void submission_whileNoTaskEnds_isNotDelayed() {
    writeMany("t", PLACED);
    assertThat(pace.delay("empty")).isEmpty();

    endOne("first");
    nanos.addAndGet(SubmissionPace.MAX_DELAY.toNanos());
    assertThat(pace.delay("empty")).isEmpty();
  }
}
