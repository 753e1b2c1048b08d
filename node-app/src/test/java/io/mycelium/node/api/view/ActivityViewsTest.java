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
  void activity_ofARetriedTask_keepsItsPast_andIsNotOpenInBetween() {
    var submission = new TaskLine.Submission("a", 1, 0, "run-component", List.of("red"), "run");
    TaskLine retried =
        new TaskLine(submission, "failed", 1, "", "", 1_000)
            .after(new TaskEvent.Retried(1, Cause.of("bob", "retry")), 58_000);

    var activity =
        ActivityViews.activity(List.of(retried), Instant.EPOCH, Instant.ofEpochSecond(60));

    assertThat(activity.open()).startsWith(1L, 1L, 0L).endsWith(0L, 1L, 1L);
    assertThat(activity.failed()).startsWith(0L, 1L, 0L);
  }
}
