package io.mycelium.cli.exec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SideFilesTest {
  private static final FileTime SUBMITTED = FileTime.fromMillis(2_000);

  private final SideFiles files = new SideFiles(".mycelium-jobs/files-1234");
  private final Path work;

  SideFilesTest(@TempDir Path work) {
    this.work = work;
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(work.resolve(name).resolveSibling(""));
    return Files.writeString(work.resolve(name), text);
  }

  private void returned(String... names) throws IOException {
    for (String name : names) {
      var _ = write(files.folder() + "/" + name, "of the job");
    }
  }

  private static NamedFile given(String name) {
    return new NamedFile("work/" + name, 5, Digest.of("given".getBytes(UTF_8)).hex());
  }

  private int run(String script) throws IOException, InterruptedException {
    return new ProcessBuilder("sh", "-c", files.collecting(script, List.of("out[1]", "logs")))
        .directory(work.toFile())
        .start()
        .waitFor();
  }

  @Test
  void aJob_collectsItsNewAndChangedFiles_butNoDeclaredOnes_andKeepsItsStatus() throws Exception {
    var _ = write("kept", "given");
    var _ = write("table", "given");

    assertThat(run("exit 3")).isEqualTo(3);
    assertThat(run("true")).isZero();
    assertThat(
            run(
                "sleep 0.05; mkdir logs 'a b'; echo | tee -a table 'out[1]' out1 logs/x 'a b/c' .hidden; cp -p kept copy"))
        .isZero();

    Path top = work.resolve(files.folder());
    assertThat(top.toFile().list()).containsExactlyInAnyOrder("table", "out1", "a b", "copy");
    assertThat(top.resolve("a b/c")).hasContent("\n");
  }

  @Test
  void aFile_replacesOnlyWhatItsJobWasGiven() throws IOException {
    var _ = write("table", "given");
    var _ = write("edited", "edited meanwhile");
    var _ = write("plot", "of another job");
    returned("table", "edited", "plot", "new/index", ".ssh/config", "sub/.git/config");

    List<String> notes =
        files.place(new Places(work), List.of(given("table"), given("edited")), SUBMITTED);

    assertThat(List.of("table", "new/index", "edited.1234", "plot.1234"))
        .allSatisfy(name -> assertThat(work.resolve(name)).hasContent("of the job"));
    assertThat(work.resolve("edited")).hasContent("edited meanwhile");
    assertThat(work.resolve("plot")).hasContent("of another job");
    assertThat(work.toFile().list()).doesNotContain(".ssh", "sub");
    assertThat(notes).hasSize(2).allMatch(note -> note.endsWith(".1234"));
  }

  @Test
  void aFileThatWasNotSent_failsTheJob_andNothingChanges() throws IOException {
    Files.setLastModifiedTime(write("large", "unsent"), FileTime.fromMillis(1_000));
    returned("large", "new");

    assertThatThrownBy(() -> files.place(new Places(work), List.of(), SUBMITTED))
        .hasMessageContaining("has written large, which was not sent");

    assertThat(work.resolve("large")).hasContent("unsent");
    assertThat(work.resolve("new")).doesNotExist();
  }
}
