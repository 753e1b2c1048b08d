package io.mycelium.cli.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.mycelium.distribution.bundle.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("images")
final class ActivationTest {
  private final Path temp;
  private final List<String> notes = new ArrayList<>();

  ActivationTest(@TempDir Path temp) {
    this.temp = temp;
  }

  @Test
  void scripts_runInOrderAfterTheFiles_atTheFinalPrefix_withoutTheAuthorsVariables()
      throws IOException {
    write("etc/conda/env_vars.d/a.json", "{\"A\": \"it's $(a)\"}");
    write("conda-meta/state", "{\"env_vars\": {\"STATE\": \"1\"}}");
    write("word", "w");
    write("etc/conda/activate.d/1.sh", "echo hello; export B=\"$A\n$(cat /opt/env/word)\"; false");
    write("etc/conda/activate.d/2.sh", "function f { :; }; export C=$B PATH=$CONDA_PREFIX/x:$PATH");
    write("etc/conda/activate.d/3.fish", "exit 1");

    Map<String, String> found = activate(Platform.HERE);

    assertThat(found).containsOnlyKeys("A", "B", "C", "PATH", "STATE");
    assertThat(String.join("\n", notes)).contains("hello");
    assertThat(
            Activation.appliedTo(Map.of("A", "own", "PATH", "/opt/env/bin:bin"), found, Map.of()))
        .contains(
            entry("A", "own"),
            entry("C", "it's $(a)\nw"),
            entry("PATH", "/opt/env/x:/opt/env/bin:bin"));
  }

  @Test
  void everyFileOfVariables_isRead_inTheOrderOfTheNames() throws IOException {
    write("etc/conda/env_vars.d/a.json", "{\"A\": \"1\", \"B\": \"1\"}");
    write("etc/conda/env_vars.d/b", "{\"B\": \"2\"}");
    assertThat(activate(Platform.HERE)).containsOnly(entry("A", "1"), entry("B", "2"));

    for (String text : List.of("C=1", "[1]")) {
      write("etc/conda/env_vars.d/c.txt", text);
      assertThatThrownBy(() -> activate(Platform.HERE))
          .hasMessageContainingAll("env_vars.d/c.txt", "'activate: false'");
    }
  }

  @Test
  void variable_thatNoProgramMayHave_failsTheActivation() throws IOException {
    write("etc/conda/activate.d/a.sh", "export LONG=" + "x".repeat(9_000));
    assertThatThrownBy(() -> activate(Platform.HERE))
        .hasMessageContainingAll("LONG", "'activate: false'");
    write("etc/conda/env_vars.d/a.json", "{\"a.b\": \"1\"}");
    assertThatThrownBy(() -> activate(Platform.HERE)).hasMessageContaining("a.b");
  }

  @Test
  void searchPath_thatAScriptExtends_hasNoEmptyEntry() throws IOException {
    write(
        "etc/conda/activate.d/a.sh",
        "export LD_LIBRARY_PATH=/a:$LD_LIBRARY_PATH PYTHONPATH=$PYTHONPATH:/b::/c MANPATH=/d:$MANPATH");

    assertThat(activate(Platform.HERE))
        .containsOnly(
            entry("LD_LIBRARY_PATH", "/a"), entry("PYTHONPATH", "/b:/c"), entry("MANPATH", "/d:"));
  }

  @Test
  void variable_thatTheImageSetsToo_isRefused_untilEnvHasIt() {
    Map<String, String> found = Map.of("LD_LIBRARY_PATH", "/opt/env/lib", "A", "1", "B", "2");
    Map<String, String> image = Map.of("LD_LIBRARY_PATH", "/cuda", "A", "1", "C", "3");

    assertThatThrownBy(() -> Activation.appliedTo(Map.of(), found, image))
        .hasMessageContainingAll("LD_LIBRARY_PATH=/opt/env/lib", "'env'")
        .hasMessageNotContaining("A=1");
    assertThat(Activation.appliedTo(Map.of("LD_LIBRARY_PATH", "/opt/env/lib:/cuda"), found, image))
        .containsEntry("LD_LIBRARY_PATH", "/opt/env/lib:/cuda");
  }

  @Test
  void environment_withoutScripts_needsNoMachineOfItsPlatform() throws IOException {
    write("bin/a", "");
    assertThat(activate("linux-other")).isEmpty();
    write("etc/conda/env_vars.d/a.json", "{\"A\": \"1\"}");
    assertThat(activate("linux-other")).containsOnly(entry("A", "1"));
    write("etc/conda/activate.d/a.sh", "");
    assertThatThrownBy(() -> activate("linux-other")).hasMessageContaining("is linux-other");
  }

  @Test
  void script_thatEndsTheShell_failsTheActivation() throws IOException {
    for (int status : List.of(0, 3)) {
      write("etc/conda/activate.d/a.sh", "echo no tool; exit " + status);
      assertThatThrownBy(() -> activate(Platform.HERE))
          .hasMessageContainingAll("status " + status, "no tool", "'activate: false'");
    }
  }

  @Test
  void postLinkScript_thatFails_failsTheBuild() throws IOException {
    write("conda-meta/a-1-0.json", "{\"name\": \"a\"}");
    write("bin/.a-post-link.sh", "echo no data >&2; exit 3");
    try (WorkFolder work = new WorkFolder()) {
      PostLinkScripts scripts = new PostLinkScripts(work, temp.resolve("env"));
      assertThatThrownBy(() -> scripts.run(scripts.packagesWith("post-link").getFirst(), _ -> {}))
          .hasMessageContainingAll("script of a failed with status 3", "no data");
    }
  }

  private void write(String name, String text) throws IOException {
    Path file = temp.resolve("env").resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
  }

  private Map<String, String> activate(String platform) throws IOException {
    Path layer = temp.resolve("001");
    try (WorkFolder work = new WorkFolder()) {
      var _ = work.run(List.of("tar", "-czf", layer.toString(), "-C", temp + "/env", "."));
    }
    return Activation.of(List.of(new ImageSource.Layer(layer, null)), platform, notes::add);
  }
}
