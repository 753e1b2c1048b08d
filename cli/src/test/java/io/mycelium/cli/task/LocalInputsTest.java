package io.mycelium.cli.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalInputsTest {
  @TempDir private Path temp;

  private Path file(String name) throws IOException {
    Path file = temp.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, name);
  }

  @Test
  void of_filesAndFolders_namesThemFromTheirLastPartOn() throws IOException {
    Path single = file("x/a b.txt");
    var _ = file("data/deep/.hidden");
    Files.createSymbolicLink(temp.resolve("data/link"), single);

    assertThat(
            LocalInputs.of(
                    List.of(single, temp.resolve("data/../x/a b.txt"), temp.resolve("data/.")))
                .files())
        .containsOnlyKeys("a b.txt", "data/deep/.hidden", "data/link");
  }

  @Test
  void of_folderWithSecrets_isRefused_untilEachIsLeftOutOrAllowed() throws IOException {
    Path env = file("data/[a].env");
    Files.writeString(file("data/.git/config"), "url = https://me:made-up@git.example/a");
    var _ = file("data/notes~");
    Files.createDirectories(temp.resolve("data/venv/empty"));
    Files.createSymbolicLink(temp.resolve("data/venv/up"), temp.resolve("data"));
    Path rules = Files.writeString(temp.resolve("data/.myceliumignore"), "venv/");
    List<Path> folder = List.of(temp.resolve("data"));

    assertThatThrownBy(() -> LocalInputs.of(folder))
        .hasMessageContainingAll(": [a].env, .git/config.", rules.toString(), "'/.git/config'");
    assertThat(LocalInputs.of(List.of(env)).files()).containsOnlyKeys("[a].env");

    Files.writeString(rules, "venv/\n/.git/config");
    assertThatThrownBy(() -> LocalInputs.of(folder)).hasMessageContaining("'!/\\[a].env'");
    Files.writeString(rules, "venv/\n/.git/config\n!/\\[a].env");
    assertThat(LocalInputs.of(folder).files()).containsOnlyKeys("data/[a].env", "data/notes~");
    assertThat(EmptyFolders.in(folder)).isEmpty();
  }

  @Test
  void of_publicAddressesAndInstalledPackagesAndNamedFiles_areNotRefused() throws IOException {
    Files.writeString(
        file("data/requirements.txt"),
        """
        # https://forum.example/t/a-long-title-of-a-thread/123
        https://files.example/packages/source/t/tqdm/tqdm.tar.gz
        """);
    var _ = file("data/vendor/web-1.0.dist-info/RECORD");
    var _ = file("data/vendor/web/test.p12");
    Path named = file("data/params.env");

    assertThatThrownBy(() -> LocalInputs.of(List.of(temp.resolve("data"))))
        .hasMessageContainingAll(": params.env.", "a --file of its own");
    assertThat(LocalInputs.of(List.of(temp.resolve("data"), named)).files())
        .containsKey("data/params.env");
  }

  @Test
  void of_folderWhoseOwnNameMarksASecret_isRefused() throws IOException {
    Path folder = file(".aws/credentials").resolveSibling(".");

    assertThatThrownBy(() -> LocalInputs.of(List.of(folder)))
        .hasMessageContaining(": credentials.");
  }

  @Test
  void of_twoFilesOfOneName_namesBoth() throws IOException {
    List<Path> paths = List.of(file("x/a"), file("y/a"));

    assertThatThrownBy(() -> LocalInputs.of(paths))
        .hasMessageContainingAll("x/a", "y/a", "rename one");
  }

  @Test
  void of_unusablePaths_saysWhy() throws IOException {
    Path empty = Files.createDirectory(temp.resolve("empty"));
    Path loop = Files.createDirectory(temp.resolve("loop"));
    Files.createSymbolicLink(loop.resolve("up"), loop);
    Path twoLines = file("a\nb");

    assertThatThrownBy(() -> LocalInputs.of(List.of(temp.resolve("gone"))))
        .hasMessageContaining("there is no file");
    assertThatThrownBy(() -> LocalInputs.of(List.of(empty))).hasMessageContaining("has no files");
    assertThatThrownBy(() -> LocalInputs.of(List.of(loop))).hasMessageContaining("remove the link");
    assertThatThrownBy(() -> LocalInputs.of(List.of(twoLines)))
        .hasMessageContaining("control character");
    assertThatThrownBy(() -> LocalInputs.of(List.of(Path.of("")))).hasMessageContaining("is empty");
  }
}
