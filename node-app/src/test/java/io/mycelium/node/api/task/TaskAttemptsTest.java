package io.mycelium.node.api.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.OfflineRun;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.node.api.task.TaskAttempts.Attempt;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TaskAttemptsTest {
  private static final NodeId ONE = new NodeId("1".repeat(64));
  private static final NodeId TWO = new NodeId("2".repeat(64));
  private static final TaskFile LOG = new TaskFile("log", 1, Digest.of(new byte[1]));

  private final TaskAttempts task = new TaskAttempts();
  private long second;

  @Test
  void attempts_lostBeforeTheyRan_areShownButHaveNoLog() {
    add(placed(1, ONE), new TaskEvent.AttemptLost(1, "gone", false));
    add(placed(2, TWO), running(2), new TaskEvent.AttemptFailed(2, "no", 1, Duration.ofSeconds(1)));
    add(placed(3, ONE), new TaskEvent.LogKept(2, LOG), running(3));

    assertThat(task.shown())
        .extracting(is -> is.text("outcome"), is -> is.text("reason"), is -> is.text("waiting"))
        .containsExactly(
            tuple("lost", "gone", time(0).toString()),
            tuple("failed", "no", time(2).toString()),
            tuple("", "", time(5).toString()));
    assertThat(task.ran(0, task.limitOfRuns()))
        .extracting(Attempt::number, Attempt::node, Attempt::ended, Attempt::copy)
        .containsExactly(tuple(2L, TWO, time(5), LOG), tuple(3L, ONE, null, null));
    assertThat(task.hasRun(1)).isFalse();
  }

  @Test
  void cancellation_whileWaiting_leavesTheLastAttempt_andARetryOpensTheTask() {
    add(placed(1, ONE), running(1), new TaskEvent.AttemptLost(1, "gone", false));
    add(new TaskEvent.Cancelled(1, "not needed"));
    assertThat(task.hasEnded()).isTrue();

    add(new TaskEvent.Retried(1, Cause.of("bob", "retry")), placed(2, ONE));

    assertThat(task.hasEnded()).isFalse();
    assertThat(task.lastRun()).isOne();
    assertThat(task.shown().getFirst().text("outcome")).isEqualTo("lost");
    assertThat(task.shown().getLast().text("waiting")).isEqualTo(time(5).toString());
  }

  @Test
  void pause_thatWasRecordedAtItsEnd_beginsWhenTheProgramStoppedRunning() {
    Duration ran = Duration.ofSeconds(5);
    add(placed(1, ONE), running(1), new TaskEvent.Paused(1, "away", ran, time(19), time(99), true));
    add(new TaskEvent.Adopted(1, List.of(), ran, time(20)));

    JsonNode attempt = Json.MAPPER.valueToTree(task.shown().getFirst().facts());
    assertThat(Instant.parse(attempt.at("/pauses/0/from").asText()))
        .isEqualTo(Instant.parse(attempt.path("running").asText()).plus(ran));
  }

  @Test
  void pauses_areShownWithTheirOwnAttempt() {
    Duration ran = Duration.ofSeconds(10);
    add(placed(1, ONE), running(1), new TaskEvent.Paused(1, "away", ran, time(10), time(99), true));
    add(new TaskEvent.Adopted(1, List.of(), ran, time(20)));
    add(new TaskEvent.Paused(1, "away", ran, time(30), time(99), true));
    add(new TaskEvent.AttemptLost(1, "gone", false), placed(2, TWO), running(2));

    assertThat(Json.MAPPER.valueToTree(task.shown().getFirst().facts()).path("pauses"))
        .extracting(pause -> pause.path("from").asText(), pause -> pause.path("to").asText())
        .containsExactly(
            tuple(time(10).toString(), time(20).toString()), tuple(time(30).toString(), ""));
    assertThat(task.shown().getLast().facts()).doesNotContainKey("pauses");
  }

  @Test
  void run_thatAWorkerStarted_hasALogButIsNotShown() {
    long own = OfflineRun.BASE + 1;
    add(placed(1, ONE), running(1), new TaskEvent.LogKept(own, LOG));

    assertThat(task.shown()).extracting(Resource::name).containsExactly("1");
    assertThat(task.lastRun()).isOne();
    assertThat(task.ran(own, own + 1))
        .extracting(Attempt::node, Attempt::isOpen, Attempt::copy)
        .containsExactly(tuple(ONE, false, LOG));
  }

  @Test
  void shown_ofManyAttempts_isTheLastHundred_whileAllLogsStay() {
    for (int n = 1; n <= 102; n++) {
      add(placed(n, ONE), running(n), new TaskEvent.AttemptLost(n, "gone", true));
    }

    assertThat(task.shown()).extracting(Resource::name).hasSize(100).startsWith("3");
    assertThat(task.ran(0, task.limitOfRuns())).hasSize(102);
  }

  /** Each event is a second after the one before. */
  private void add(TaskEvent... events) {
    for (TaskEvent event : events) {
      task.add(event, time(++second));
    }
  }

  private static Instant time(long second) {
    return Instant.ofEpochSecond(second);
  }

  private static TaskEvent placed(long attempt, NodeId node) {
    return new TaskEvent.Placed(attempt, node, 1, List.of());
  }

  private static TaskEvent running(long attempt) {
    return new TaskEvent.Running(attempt, List.of());
  }
}
