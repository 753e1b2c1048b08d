package io.mycelium.node.api.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.routes.TasksApi;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TaskBodiesTest {
  private static final String NODE = "ab".repeat(32);

  private static TaskSubmission task(String kind, String component, Map<String, String> options) {
    return new TaskSubmission(
        new TaskId("t"), kind, component, "^1.2.0", "work", new byte[] {1}, options);
  }

  @Test
  void of_files_checksTheirNamesAndDigests() {
    TaskSubmission task = task("run-component", "c", Map.of());

    assertThat(
            TaskBodies.of(task.withFiles(List.of(new NamedFile("a b/ü", 3, NODE)))).work().files())
        .containsExactly(new TaskFile("a b/ü", 3, new Digest(NODE)));
    assertThatThrownBy(() -> TaskBodies.of(task.withFiles(List.of(new NamedFile("../a", 3, NODE)))))
        .hasMessageContaining("'../a' must be a relative path");
    assertThatThrownBy(() -> TaskBodies.of(task.withFiles(List.of(new NamedFile("a", 3, "ab")))))
        .hasMessageContaining("input file 'a': digest 'ab'");
  }

  @Test
  void ofRerun_keepsTheVersion_butNotTheBaselineOfAJobOrRun() {
    Version version = Version.parse("1.2.3");
    NetworkTask alone = TaskBodies.of(task("run-component", "c", Map.of()));
    NetworkTask item =
        alone.withBaseline(new Baseline(version, false, List.of(), Map.of("mode", "first")));

    NetworkTask rerun = TaskBodies.ofRerun(item, version);

    assertThat(rerun.baseline()).isNull();
    assertThat(rerun.loads().getFirst().range()).isEqualTo(VersionRange.exactly(version));
  }

  @Test
  void of_runComponent_hasAllThatWasSaid() {
    NetworkTask body =
        TaskBodies.of(
            task(
                "run-component",
                "text-search",
                Map.of("node", NODE, "zone", "north", "memory-bytes", "7", "time-limit", "PT30S")));

    assertThat(body).isInstanceOf(NetworkTask.RunComponent.class);
    assertThat(body.loads())
        .containsExactly(
            new NetworkTask.Need(new ComponentId("text-search"), VersionRange.parse("^1.2.0")));
    assertThat(body.work().requirements())
        .isEqualTo(new Work.Requirements(7, "north", new NodeId(NODE)));
    assertThat(body.work().timeLimit()).isEqualTo(Duration.ofSeconds(30));
    assertThat(body.work().onCutOff()).isEqualTo(new Work.OnCutOff.Stop());
  }

  @Test
  void of_listOptions_areSplitAtCommas() {
    Map<String, String> options = Map.of("not-on", NODE + ",", "requires", "XFS, qemu");

    assertThat(TaskBodies.of(task("run-component", "c", options)).work().requirements())
        .returns(List.of(new NodeId(NODE)), Work.Requirements::notOn)
        .returns(List.of("qemu", "xfs"), Work.Requirements::capabilities);
  }

  @Test
  void of_otherKinds_namesTheirComponentsItself() {
    assertThat(TaskBodies.of(task("host-virtual-machine", "", Map.of())).loads())
        .extracting(need -> need.component().value())
        .containsExactly("vm-manager", "distributed-ram");
    assertThat(TaskBodies.of(task("manage-storage", "", Map.of())).loads()).hasSize(1);
    assertThat(TaskBodies.of(task("network-coordination", "", Map.of())).loads()).hasSize(1);
    assertThatThrownBy(() -> TaskBodies.of(task("manage-storage", "text-search", Map.of())))
        .hasMessageContaining("manage-storage")
        .hasMessageContaining("text-search");
  }

  @Test
  void of_whatItDoesNotKnow_isRefusedByName() {
    assertThatThrownBy(() -> TaskBodies.of(task("run", "c", Map.of())))
        .hasMessageContaining("'run'");
    assertThatThrownBy(() -> TaskBodies.of(task("run-component", "c", Map.of("nod", NODE))))
        .hasMessageContaining("'nod'")
        .hasMessageContaining("zone");
    assertThatThrownBy(() -> TaskBodies.of(task("run-component", "c", Map.of("node", "node-9"))))
        .hasMessageContaining("node-9");
    assertThatThrownBy(
            () -> TaskBodies.of(task("run-component", "c", Map.of("memory-bytes", "much"))))
        .hasMessageContaining("much");
    assertThatThrownBy(
            () -> TaskBodies.of(task("run-component", "c", Map.of("time-limit", "soon"))))
        .hasMessageContaining("soon")
        .hasMessageContaining("PT30S");
  }

  @Test
  void options_asNumbersAndObjects_areNotDropped() {
    String json =
        """
        {"id": "t", "component": "c", "operation": "o",
         "options": {"where": {"disk": "ssd", "rack": 7}, "cpus": 0.5, "retries": 2}}
        """;
    TaskSubmission task =
        TasksApi.SUBMIT_TASK.request().read(json.getBytes(StandardCharsets.UTF_8)).submission();

    assertThat(TaskBodies.of(task).work().options())
        .isEqualTo(new Scheduling(2, 0, null, List.of(), 500, List.of("disk=ssd", "rack=7")));
  }

  @Test
  void option_withNull_isRefused() {
    for (String option : List.of("'after': null", "'after': [null]", "'where': {'disk': null}")) {
      byte[] json =
          ("{'id': 't', 'component': 'c', 'operation': 'o', 'options': {" + option + "}}")
              .replace('\'', '"')
              .getBytes(StandardCharsets.UTF_8);
      assertThatThrownBy(() -> TasksApi.SUBMIT_TASK.request().read(json).submission(), "%s", option)
          .hasMessageContaining("null");
    }
  }
}
