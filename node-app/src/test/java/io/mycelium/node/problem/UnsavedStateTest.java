package io.mycelium.node.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.Selector;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import io.mycelium.machine.settings.NodeFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnsavedStateTest {
  private static final Work WORK =
      new Work(
          "run",
          new byte[0],
          Work.Requirements.NONE,
          new Work.OnCutOff.Stop(),
          Work.MAX_TIME_LIMIT);
  private static final ResidentReply.Description DB =
      new ResidentReply.Description(
          "db",
          new ResidentRule(
              new ComponentId("app"), VersionRange.ANY, WORK, Selector.parse("all", NodeId::new)),
          ResidentReply.Status.RUNNING,
          "",
          List.of(
              new ResidentReply.NodeLine(
                  new NodeId("a".repeat(NodeId.LENGTH)),
                  ResidentReply.Status.RUNNING,
                  null,
                  null,
                  0,
                  "")));

  private final NodeFolders node;

  UnsavedStateTest(@TempDir Path root) {
    node = new NodeFolders(root);
  }

  private List<String> problems(boolean isWorker) {
    return UnsavedState.of(
            DB, (_, question) -> Optional.of(UnsavedState.serve(node, isWorker, question)))
        .stream()
        .map(finding -> finding.problem().id())
        .toList();
  }

  private Path folder(String name) throws IOException {
    return Files.createDirectories(node.data().resolve(name));
  }

  @Test
  void state_isAProblem_unlessItIsOfferedOnAMember() throws IOException {
    assertThat(problems(false)).isEmpty();
    Path state = folder("app");
    assertThat(problems(true)).isEmpty();

    Files.createFile(state.resolve("rows"));
    assertThat(problems(false)).containsExactly("backup-incomplete:resident/db");

    var _ = folder("app/mycelium-backup");
    assertThat(problems(false)).isEmpty();
    assertThat(problems(true)).hasSize(1);
  }

  @Test
  void volumeOfAnImage_isAProblemOfItsOwnResident() throws IOException {
    var _ = folder("app/mycelium-backup");
    Files.createFile(folder("app@other/%2Fdata").resolve("rows"));
    assertThat(problems(false)).isEmpty();

    Files.createFile(folder("app@db/%2Fdata").resolve("rows"));
    assertThat(problems(false)).hasSize(1);
  }

  private String remedy() {
    return UnsavedState.of(
            DB, (_, question) -> Optional.of(UnsavedState.serve(node, false, question)))
        .getFirst()
        .problem()
        .remedy();
  }

  @Test
  void remedy_ofAVolume_isToCopyItsFolder() throws IOException {
    Files.createFile(folder("app@db/%2Fdata").resolve("rows"));
    assertThat(remedy())
        .contains("copy nodes/NODE/data/app@db regularly", "backup-incomplete:resident/db")
        .doesNotContain("mycelium.backup");

    Files.createFile(folder("app").resolve("rows"));
    assertThat(remedy()).contains("data/app@db and nodes/NODE/data/app regularly");
  }

  private List<String> problemsOfSchedules() {
    return UnsavedState.ofSchedules(
            Map.of(new ComponentId("app"), List.of("hourly", "daily")),
            List.of(DB.nodes().getFirst().node()),
            (_, question) -> Optional.of(UnsavedState.serve(node, false, question)))
        .stream()
        .map(finding -> finding.problem().id())
        .toList();
  }

  @Test
  void stateOfAScheduledProgram_isAProblemOfEachSchedule_unlessItIsOffered() throws IOException {
    Files.createFile(folder("app@db/%2Fdata").resolve("rows"));
    assertThat(problemsOfSchedules()).isEmpty();

    Files.createFile(folder("app").resolve("seen"));
    assertThat(problemsOfSchedules())
        .containsExactly("backup-incomplete:schedule/hourly", "backup-incomplete:schedule/daily");

    var _ = folder("app/mycelium-backup");
    assertThat(problemsOfSchedules()).isEmpty();
  }

  @Test
  void silentNode_onlyKeepsAListedProblem() {
    assertThat(UnsavedState.of(DB, (_, _) -> Optional.empty()))
        .singleElement()
        .matches(Finding::onlyKeeps);
  }
}
