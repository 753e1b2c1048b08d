package io.mycelium.testbed.authoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.Tutorial.Block;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Does what the tutorial of authors says, word by word, with the packaged program. */
@Tag("fleet")
final class TutorialEndToEnd {
  private static final Path HOME =
      Path.of(System.getProperty("mycelium.home", "..")).toAbsolutePath().normalize();
  private static final Path TEMPLATE = HOME.resolve("components/template");
  private static final Duration BUILD_LIMIT = Duration.ofMinutes(5);

  private int secondTerminalRead;
  private Path work = Path.of("");
  private Shell shell = new Shell(work, work, work);

  @BeforeEach
  void folder() throws Exception {
    Path base =
        Path.of(
            System.getProperty("mycelium.testbed.folder", System.getProperty("java.io.tmpdir")));
    base = Files.createDirectories(base.toAbsolutePath().normalize());
    TestProcesses.endOrphans(base);
    work = Files.createTempDirectory(base, "tutorial-");
    TestProcesses.ownFolder(work);
    Path programs = Files.createDirectories(work.resolve("programs"));
    AuthorRepository repository = AuthorRepository.create(work.resolve("repository"), HOME);
    Shell.program(
        programs.resolve("mvn"),
        "exec %s -B -Dstyle.color=never -Dmaven.repo.local=%s \"$@\""
            .formatted(Shell.onPath("mvn"), repository.folder()));
    Shell.program(
        programs.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 exec %s \"$@\"".formatted(HOME.resolve("mycelium")));
    shell = new Shell(Files.createDirectories(work.resolve("author")), programs, work);
  }

  @AfterEach
  void end() throws Exception {
    stopSecondTerminal();
    if (Files.isDirectory(work.resolve("author/fleet"))) {
      shell.run("MYCELIUM_DATA=%s mycelium down".formatted(work.resolve("author/fleet")));
    }
    try {
      Waiting.awaitTrue(
          "the end of all processes", Waiting.LIMIT, () -> TestProcesses.of(work).isEmpty());
    } finally {
      TestProcesses.of(work).forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void tutorial_fromTopToBottom_doesWhatItSays() throws Exception {
    List<Block> blocks = Tutorial.read(HOME.resolve("docs/authors/tutorial.md")).blocks();
    assertThat(blocks.stream().filter(Block::isFile)).hasSizeGreaterThanOrEqualTo(5);
    List<String> files = new ArrayList<>();
    String output = "";
    for (Block block : blocks) {
      String where = "line %d of the tutorial".formatted(block.line());
      if (block.isFile()) {
        files.add(block.argument());
        Path file = shell.folder().resolve(block.argument());
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, block.text());
      } else if (block.argument().equals("second-terminal")) {
        inSecondTerminal(block, where);
      } else if (block.language().equals("text")) {
        assertThat(Tutorial.missing(block.text(), output)).as("%s: %s", where, output).isEmpty();
      } else if (block.argument().equals("install")) {
        // The artifacts of this build are in the repository of the test already.
        assertThat(block.text()).contains("tar -xzf maven-repository-", "~/.m2/repository");
      } else {
        Shell.Ended ended = shell.run(block.text());
        output = ended.output();
        assertThat(ended.code() != 0)
            .as("%s: %s", where, output)
            .isEqualTo(block.argument().equals("fails"));
      }
    }
    stopSecondTerminal();
    assertThat(Files.readString(work.resolve("second.log"))).contains("stopping the fleet");
    assertIsTheTemplate(files);
  }

  /** Starts the block's command, or waits for the block's text in its further output. */
  private void inSecondTerminal(Block block, String where) throws Exception {
    Path log = work.resolve("second.log");
    if (block.language().equals("sh")) {
      Files.createFile(log);
      shell.run(
          "%s >>\"$WORK/second.log\" 2>&1 & echo $! >\"$WORK/second.pid\""
              .formatted(block.text().strip()));
      return;
    }
    // Each step ends with this line, whether it succeeded or not.
    Waiting.awaitTrue(where, BUILD_LIMIT, () -> unread(log).contains("press Ctrl-C to stop"));
    String output = unread(log);
    secondTerminalRead += output.length();
    assertThat(Tutorial.missing(block.text(), output)).as("%s: %s", where, output).isEmpty();
  }

  private String unread(Path log) {
    try {
      return Files.readString(log).substring(secondTerminalRead);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void stopSecondTerminal() throws IOException {
    Path pid = work.resolve("second.pid");
    if (Files.exists(pid)) {
      ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
          .ifPresent(
              process -> {
                process.destroy();
                Waiting.awaitTrue(
                    "the end of the second terminal", BUILD_LIMIT, () -> !process.isAlive());
              });
      Files.delete(pid);
    }
  }

  /** What can be copied is what was explained. */
  private static void assertIsTheTemplate(List<String> files) throws IOException {
    try (Stream<Path> found = Files.walk(TEMPLATE)) {
      assertThat(files)
          .containsExactlyInAnyOrderElementsOf(
              found
                  .filter(Files::isRegularFile)
                  .map(TEMPLATE::relativize)
                  .filter(file -> !file.startsWith("target"))
                  .map(Path::toString)
                  .toList());
    }
    for (Block block : Tutorial.read(HOME.resolve("docs/authors/tutorial.md")).blocks()) {
      if (block.isFile()) {
        assertThat(block.text())
            .as(block.argument())
            .isEqualTo(Files.readString(TEMPLATE.resolve(block.argument())));
      }
    }
  }
}
