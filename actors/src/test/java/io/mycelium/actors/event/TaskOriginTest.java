package io.mycelium.actors.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.mycelium.api.TaskId;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TaskOriginTest {
  private static final String KEY = "0a".repeat(20);

  static Stream<Arguments> storedIds() {
    return Stream.of(
        arguments("job.a.1", "job", new TaskOrigin.Item("a", 0)),
        arguments("job.A_b.1-2.7", "job", new TaskOrigin.Item("A_b.1-2", 6)),
        arguments("job.a-b.11-20", "job", new TaskOrigin.Batch("a-b", 10, 19)),
        arguments("job.a.5-5", "job", new TaskOrigin.Batch("a", 4, 4)),
        arguments("job.a.manual-1.2", "job", new TaskOrigin.Item("a.manual-1", 1)),
        arguments("step." + KEY + ".2", "step", new TaskOrigin.Step(KEY, 2)),
        arguments("a.19700101T0000Z", "schedule", TaskOrigin.ScheduledRun.at("a", Instant.EPOCH)),
        arguments("job.manual-3", "schedule", TaskOrigin.ScheduledRun.manual("job", 3)),
        arguments("service.web.12", "reconcile", new TaskOrigin.Replica("web", 12)),
        arguments("service.web.12", "withdraw-task", new TaskOrigin.Replica("web", 12)),
        arguments("resident.log-1.3", "reconcile", new TaskOrigin.Resident("log-1", 3)));
  }

  @ParameterizedTest
  @MethodSource("storedIds")
  void id_hasItsOrigin_onlyWithTheCauseOfItsOwner(String id, String command, TaskOrigin origin) {
    TaskId task = new TaskId(id);

    assertThat(origin.task()).isEqualTo(task);
    assertThat(TaskOrigin.of(task, Cause.of("ann", command))).isEqualTo(origin);
    assertThat(TaskOrigin.of(task, Cause.of("ann", "submit")))
        .isEqualTo(new TaskOrigin.Direct(task));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "job.a",
        "job.a.0",
        "job.a.01",
        "job.a.1-",
        "job.a.99999999999",
        "step.one.1",
        "resident.a",
        "service.Web.1",
        "service.a.99999999999999999999",
        "a.manual-",
        "task-1"
      })
  void id_ofNoForm_claimsNothing(String id) {
    assertThat(TaskOrigin.claimedBy(new TaskId(id))).isInstanceOf(TaskOrigin.Direct.class);
  }
}
