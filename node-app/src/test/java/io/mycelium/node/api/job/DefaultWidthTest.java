package io.mycelium.node.api.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.job.JobPlan;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.node.api.task.TaskBodies;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class DefaultWidthTest {
  private static final JobPlan UNSET =
      new JobPlan(
          TaskBodies.of(TaskTemplate.of("count", "main").submission("books")), List.of(), 0);

  private static int applied(JobPlan asked, @Nullable JobPlan stored) {
    return DefaultWidth.applied(asked, stored).parallel();
  }

  @Test
  void newPlan_followsTheFleet_unlessItHasANumber() {
    assertThat(applied(UNSET, null)).isZero();
    assertThat(applied(UNSET.withParallel(3), null)).isEqualTo(3);
  }

  @Test
  void repeatedRequest_matchesTheDefaultOfEitherVersion_butNoOtherNumber() {
    assertThat(applied(UNSET, UNSET.withParallel(16))).isEqualTo(16);
    assertThat(applied(UNSET, UNSET)).isZero();
    assertThat(applied(UNSET, UNSET.withParallel(3))).isZero();
  }

  @Test
  void request_withoutANumber_lacksTheFieldThatAnOlderNodeWouldRefuse() {
    JobsApi.JobBody job =
        new JobsApi.JobBody("books", null, JobsApi.FOLLOW_FLEET, List.of(), List.of(), null, null);

    assertThat(Json.write(job)).doesNotContain("parallel");
    assertThat(Records.readStrictly(Json.MAPPER.valueToTree(job), JobsApi.JobBody.class).parallel())
        .isEqualTo(JobsApi.FOLLOW_FLEET);
  }
}
