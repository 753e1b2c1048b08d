package io.mycelium.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.cli.output.StandardOutput;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The results that {@code task output} prints, and its refusals before any download. */
final class TaskOutputTest {
  private static final byte[] NONE = new byte[0];
  private static final byte[] LARGE = "line\r\n\0".repeat(10_000).getBytes(UTF_8);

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

  private static NamedFile named(String name, byte[] content) {
    return new NamedFile(name, content.length, Digest.of(content).hex());
  }

  /** Prints the result of a task from a node that sends these bytes for every file. */
  private ScriptedNode.Ran print(
      byte[] result, List<NamedFile> outputs, byte[] sent, PrintWriter out) throws IOException {
    Object task =
        ScriptedNode.resource(
            "t",
            Map.of(
                "state", "succeeded", "result", "", "result-base64", result, "outputs", outputs));
    try (ScriptedNode node =
        new ScriptedNode(
            temp.resolve("fleet"),
            (path, _) ->
                path.equals("/v1/tasks/t")
                    ? task
                    : path.equals("/v1/tasks") ? ScriptedNode.items(task) : sent)) {
      return node.run("task output t --result", out, new StringWriter());
    }
  }

  private byte[] printed(boolean onTerminal, byte[] result, NamedFile... outputs)
      throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    assertThat(
            print(
                result, List.of(outputs), LARGE, new StandardOutput(out, UTF_8, () -> onTerminal)))
        .extracting(ScriptedNode.Ran::code)
        .isEqualTo(0);
    return out.toByteArray();
  }

  @Test
  void result_isExactInAFile_andNeverAFileOfTheProgram() throws IOException {
    byte[] binary = {'a', '\r', '\n', 0, 27, -1};

    assertThat(printed(false, binary, named("stdout", LARGE))).isEqualTo(binary);
    assertThat(printed(false, NONE, named("stdout", LARGE))).isEqualTo(LARGE);
    assertThat(printed(false, NONE, named("stdout", binary))).isEmpty();
    assertThat(printed(false, NONE, named("stdout", LARGE), named("stdout.mycelium", NONE)))
        .isEmpty();
  }

  @Test
  void result_onATerminal_isTextOrSaysHowToSaveIt() throws IOException {
    assertThat(printed(true, "\033[1ma\033[0m\r\n".getBytes(UTF_8))).asString().isEqualTo("a\n");
    assertThat(printed(true, NONE, named("stdout", LARGE)))
        .asString()
        .contains("70000 bytes", "task output t --result");
  }

  @Test
  void result_thatIsDamagedOrFindsNoRoom_isAnError() throws IOException {
    List<NamedFile> outputs = List.of(named("stdout", LARGE));
    StandardOutput file = new StandardOutput(OutputStream.nullOutputStream(), UTF_8, () -> false);
    ScriptedNode.Ran damaged = print(NONE, outputs, new byte[LARGE.length], file);
    assertThat(damaged.code()).isOne();
    assertThat(damaged.said()).contains("incomplete or damaged");

    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    StandardOutput full = new StandardOutput(closed, UTF_8, () -> false);
    assertThat(print(NONE, outputs, LARGE, full).said()).doesNotContain("damaged");
    assertThat(full.checkError()).isTrue();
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
  void output_thatNoNodeHas_advisesNoSecondDownload() throws IOException {
    ScriptedNode.Ran lost = fetch("a", "");

    assertThat(lost.code()).isOne();
    assertThat(lost.said())
        .contains("are incomplete", "new id")
        .doesNotContain("To fetch the rest");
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
