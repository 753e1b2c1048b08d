package io.mycelium.node.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.NodeId;
import io.mycelium.machine.settings.NodeFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnsavedStateTest {
  private static final NodeId ID = new NodeId("a".repeat(NodeId.LENGTH));
  private static final Map<NodeId, String> NAMES = Map.of(ID, "node-1");

  private final AtomicLong nanos = new AtomicLong();
  private final UnsavedState state = new UnsavedState(nanos::get);
  private final NodeFolders node;

  UnsavedStateTest(@TempDir Path root) {
    node = new NodeFolders(root);
  }

  private List<String> problems(boolean isWorker) {
    return state
        .findings(
            NAMES,
            isWorker ? Set.of() : Set.of(ID),
            _ -> Optional.of(UnsavedState.serve(node, isWorker)))
        .stream()
        .map(finding -> finding.problem().id())
        .toList();
  }

  private Path folder(String name) throws IOException {
    return Files.createDirectories(node.data().resolve(name));
  }

  @Test
  void stateOnAMember_isAProblem_unlessItIsOfferedOrAVolume() throws IOException {
    assertThat(problems(false)).isEmpty();
    var _ = folder("app/empty");
    Files.createFile(folder("app@db/data").resolve("rows"));
    Files.createFile(folder("lost+found").resolve("1"));
    assertThat(problems(false)).isEmpty();

    Files.createFile(folder("app").resolve("rows"));
    assertThat(problems(false)).containsExactly("backup-incomplete:state/app");

    var _ = folder("app/mycelium-backup");
    assertThat(problems(false)).isEmpty();
  }

  @Test
  void anyStateOnAWorker_isAProblem_onceItIsAskedAgain() throws IOException {
    assertThat(problems(true)).isEmpty();
    Files.createFile(folder("app/mycelium-backup").resolve("rows"));
    Files.createFile(folder("app@db/data").resolve("rows"));
    assertThat(problems(true)).isEmpty();

    nanos.addAndGet(UnsavedState.WORKERS_EVERY.toNanos());
    assertThat(problems(true))
        .containsExactly("backup-incomplete:state/app", "backup-incomplete:state/app@db");
  }

  @Test
  void problem_ofASilentNode_staysUntilThatIsRemoved() throws IOException {
    Files.createFile(folder("app").resolve("rows"));
    assertThat(problems(false)).hasSize(1);

    assertThat(state.findings(NAMES, Set.of(ID), _ -> Optional.empty()))
        .singleElement()
        .extracting(Finding::problem)
        .matches(problem -> problem.says().endsWith("data/app on node-1"))
        .matches(problem -> problem.remedy().contains("mycelium.backup"));
    assertThat(state.findings(Map.of(), Set.of(), _ -> Optional.empty())).isEmpty();
  }

  @Test
  void refusalOrMalformedAnswer_isNoProblem() {
    for (RelayEndpoint.Answer answer :
        List.of(new RelayEndpoint.Answer(404, "[\"app\"]"), new RelayEndpoint.Answer(200, "["))) {
      assertThat(state.findings(NAMES, Set.of(ID), _ -> Optional.of(answer))).isEmpty();
    }
  }
}
