package io.mycelium.node.api.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.job.JobPlan;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.node.api.task.TaskBodies;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class DefaultWidthTest {
  private static final JobPlan UNSET =
      new JobPlan(
          TaskBodies.of(TaskTemplate.of("count", "main").submission("books")), List.of(), 0);

  private static int applied(JobPlan asked, @Nullable JobPlan stored, String oldestNode) {
    List<Resource> nodes = List.of(new Resource("n", Map.of("version", oldestNode)));
    return DefaultWidth.applied(asked, stored, new VersionGate(() -> nodes, () -> NodeNames.NONE))
        .parallel();
  }

  @Test
  void newPlan_followsTheFleet_onceEveryNodeCan() {
    assertThat(applied(UNSET, null, "0.3.0")).isZero();
    assertThat(applied(UNSET, null, "0.2.0")).isEqualTo(16);
    assertThat(applied(UNSET.withParallel(3), null, "0.2.0")).isEqualTo(3);
  }

  @Test
  void repeatedRequest_matchesTheDefaultOfEitherVersion_butNoOtherNumber() {
    assertThat(applied(UNSET, UNSET.withParallel(16), "0.3.0")).isEqualTo(16);
    assertThat(applied(UNSET, UNSET, "0.2.0")).isZero();
    assertThat(applied(UNSET, UNSET.withParallel(3), "0.3.0")).isZero();
  }

  @Test
  void fleet_thatCannotListItsNodes_refusesRatherThanFixingTheNumber() {
    VersionGate blind = new VersionGate(List::of, () -> NodeNames.NONE);
    assertThatThrownBy(() -> DefaultWidth.applied(UNSET, null, blind))
        .hasMessageContaining("try again");
  }

  @Test
  void request_withoutANumber_lacksTheFieldThatAnOlderNodeWouldRefuse() {
    JobsApi.JobBody job =
        new JobsApi.JobBody("books", null, JobsApi.FOLLOW_FLEET, List.of(), List.of());

    assertThat(Json.write(job)).doesNotContain("parallel");
    assertThat(Records.readStrictly(Json.MAPPER.valueToTree(job), JobsApi.JobBody.class).parallel())
        .isEqualTo(JobsApi.FOLLOW_FLEET);
  }
}
