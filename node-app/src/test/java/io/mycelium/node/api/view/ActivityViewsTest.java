package io.mycelium.node.api.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.audit.views.TaskLine;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ActivityViewsTest {
  @Test
  void activity_ofARetriedTask_doesNotCountItAsOpenBeforeItsRetry() {
    var submission = new TaskLine.Submission("a", 1, 0, "run-component", List.of("red"), "run");
    TaskLine retried =
        new TaskLine(submission, "failed", 1, "", "", 1_000)
            .after(new TaskEvent.Retried(1, Cause.of("bob", "retry")), 58_000);

    List<Long> open =
        ActivityViews.activity(List.of(retried), Instant.EPOCH, Instant.ofEpochSecond(60)).open();

    assertThat(open).endsWith(0L, 1L, 1L);
  }
}
