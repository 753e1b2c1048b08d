package io.mycelium.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The refusals of {@code task output} before any download. */
final class TaskOutputTest {
  @TempDir private Path temp;

  private ScriptedNode.Ran fetch(String name, String options) throws IOException {
    NamedFile file = new NamedFile(name, 3, Digest.of("new".getBytes(UTF_8)).hex());
    Object task =
        ScriptedNode.resource("t", Map.of("state", "succeeded", "outputs", List.of(file)));
    try (ScriptedNode node =
        new ScriptedNode(
            temp.resolve("fleet"),
            (path, _) ->
                path.equals("/v1/tasks/t")
                    ? task
                    : path.equals("/v1/tasks") ? ScriptedNode.items(task) : 404)) {
      return node.run("task output t --output-dir " + temp.resolve("out") + options);
    }
  }

  @Test
  void output_thatWouldLeaveTheFolder_isRefused() throws IOException {
    Path outside = Files.createDirectory(temp.resolve("outside"));
    Files.createSymbolicLink(Files.createDirectory(temp.resolve("out")).resolve("link"), outside);

    assertThat(fetch("../outside/a", "").said()).contains("must be a relative path");
    assertThat(fetch(outside + "/a", "").said()).contains("must be a relative path");
    assertThat(fetch("link/a", " --overwrite").said()).contains("is a link or a file");
    assertThat(fetch("link", " --overwrite").said()).contains("not a regular file");
    assertThat(outside).isEmptyDirectory();
  }

  @Test
  void output_thatExists_isAcceptedOnlyIfEqual() throws IOException {
    Path file = Files.writeString(Files.createDirectory(temp.resolve("out")).resolve("a"), "old");

    assertThat(fetch("a", "").said()).contains("other content", "--overwrite");
    assertThat(file).hasContent("old");
    Files.writeString(file, "new");
    assertThat(fetch("a", "").code()).isZero();
  }
}
