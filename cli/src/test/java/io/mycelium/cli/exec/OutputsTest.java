package io.mycelium.cli.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OutputsTest {
  private final Path work;
  private final Map<String, String> contents = new HashMap<>();

  OutputsTest(@TempDir Path work) throws IOException {
    this.work = work;
    Files.createDirectories(work.resolve("tree"));
    Files.writeString(work.resolve("tree/old"), "old");
    Files.writeString(work.resolve("tree/mine"), "mine");
  }

  private NamedFile stored(String name, String content) {
    contents.put(name, content);
    return new NamedFile(name, content.length(), content);
  }

  private Outputs declaring(String... outputs) {
    return new Outputs(
        new Invocation(work.toString(), List.of("true"), List.of(outputs), List.of("log"), false),
        (file, target) -> {
          Files.writeString(target, contents.getOrDefault(file.name(), "half"));
          if (!contents.containsKey(file.name())) {
            throw new IOException("the download broke");
          }
        });
  }

  private List<String> entries() throws IOException {
    try (Stream<Path> all = Files.walk(work)) {
      return all.skip(1).map(path -> work.relativize(path).toString()).sorted().toList();
    }
  }

  private void assertUntouched() throws IOException {
    assertThat(entries()).containsExactly("tree", "tree/mine", "tree/old");
    assertThat(work.resolve("tree/old")).hasContent("old");
  }

  @Test
  void bringBack_whenOneDownloadBreaks_changesNothing() throws IOException {
    List<NamedFile> files =
        List.of(
            stored("work/tree/old", "new"),
            stored("work/fresh/a", "a"),
            new NamedFile("work/tree/z", 9, "lost"));

    assertThatThrownBy(() -> declaring("tree", "fresh").bringBack(files, Set.of(), true))
        .hasMessageContaining("the download broke");
    assertUntouched();
  }

  @Test
  void bringBack_intoAFolder_keepsItsOtherFiles_andTheModeOfAReplacedOne() throws IOException {
    Files.setPosixFilePermissions(
        work.resolve("tree/old"), PosixFilePermissions.fromString("rw-------"));

    declaring("tree")
        .bringBack(
            List.of(stored("work+x/tree/old", "new"), stored("folders", "work/tree/void\n")),
            Set.of(),
            true);

    assertThat(entries()).containsExactly("tree", "tree/mine", "tree/old", "tree/void");
    assertThat(work.resolve("tree/old")).hasContent("new");
    assertThat(Files.getPosixFilePermissions(work.resolve("tree/old")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"work/other", "work/tree.bak", "root/tmp/tree/x", "work/tree/mine/x"})
  void bringBack_ofAFileThatHasNoPlace_changesNothing(String name) throws IOException {
    List<NamedFile> files = List.of(stored("work/tree/old", "new"), stored(name, "x"));

    assertThatThrownBy(() -> declaring("tree").bringBack(files, Set.of(), true))
        .isInstanceOf(RefusedException.class);
    assertUntouched();
  }

  @Test
  void bringBack_ofAFolderWithDots_makesNone() throws IOException {
    declaring("tree")
        .bringBack(List.of(stored("folders", "work/tree/../beside\n")), Set.of(), true);

    assertUntouched();
  }

  @Test
  void bringBack_throughALink_isRefused(@TempDir Path outside) throws IOException {
    Files.createSymbolicLink(work.resolve("tree/link"), outside);
    List<NamedFile> files = List.of(stored("work/tree/link/x", "x"));

    assertThatThrownBy(() -> declaring("tr*").bringBack(files, Set.of(), true))
        .hasMessageContaining("through the link");
    assertThat(outside).isEmptyDirectory();
  }

  @Test
  void bringBack_ofAnUnchangedInput_keepsALocalEdit() throws IOException {
    NamedFile input = stored("work/tree/old", "before the edit");

    declaring("tree").bringBack(List.of(input), Set.of(input), true);

    assertUntouched();
  }

  @Test
  void bringBack_ofAnUnchangedInput_keepsALocalDeletion() throws IOException {
    NamedFile input = stored("work/tree/deleted", "outdated");

    declaring("tree").bringBack(List.of(input), Set.of(input), true);

    assertUntouched();
  }

  @Test
  void bringBack_besideAnUnchangedInputThatIsALink_leavesTheLink() throws IOException {
    Path link = Files.createSymbolicLink(work.resolve("tree/link"), Path.of("old"));
    NamedFile input = stored("work/tree/link", "old");

    declaring("tree")
        .bringBack(List.of(input, stored("work/tree/index", "new")), Set.of(input), true);

    assertThat(link).isSymbolicLink();
    assertThat(work.resolve("tree/index")).hasContent("new");
  }

  @Test
  void bringBack_afterAFailure_takesOnlyLogs() throws IOException {
    List<NamedFile> files = List.of(stored("work/tree/old", "half"), stored("work/log", "why"));

    declaring("tree").bringBack(files, Set.of(), false);

    assertThat(work.resolve("tree/old")).hasContent("old");
    assertThat(work.resolve("log")).hasContent("why");
  }
}
