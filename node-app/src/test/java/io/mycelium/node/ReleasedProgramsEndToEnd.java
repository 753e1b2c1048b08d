package io.mycelium.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.node.offline.OfflineFolder;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The founder and the worker that a release stored go on with their program's work. */
final class ReleasedProgramsEndToEnd {
  /** The port of the service {@code web} in {@code compatibility/parts/programs}. */
  private static final URI WEB = URI.create("http://127.0.0.1:18063/");

  private final Path temp;
  private final Program founder;
  private final Program worker;

  ReleasedProgramsEndToEnd(@TempDir Path temp) {
    this.temp = temp;
    this.founder = new Program(temp, "fleet");
    this.worker = new Program(temp, "worker");
  }

  static List<Path> earlier() throws IOException {
    return Samples.earlier().stream().filter(Samples.withPrograms()::contains).toList();
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    worker.run("down");
    founder.run("down");
    founder.assertNoOrphan();
  }

  @Tag("slow")
  @Test
  void programs_ofTheLastRelease_haveTheirDataAndGoOn() throws Exception {
    programs_ofARelease_haveTheirDataAndGoOn(Samples.last());
  }

  @Tag("upgrade")
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("earlier")
  void programs_ofARelease_haveTheirDataAndGoOn(Path release) throws Exception {
    Samples.unzip(release.resolve("programs.zip"), temp);
    OfflineFolder offline = new OfflineFolder(worker.data().resolve("nodes/worker-1/offline"));
    assertThat(offline.orders().orders()).hasSize(1);
    String start = InstantSource.system().instant().toString();
    founder.done("up", "--detach");
    worker.done("up", "--detach");

    assertFleetFiles(temp);
    Samples.eventually(() -> assertThat(page()).isEqualTo("served"));
    Samples.eventually(
        () ->
            assertThat(founder.done("get", "tasks", "--since", start, "--state", "succeeded"))
                .contains("minutely"));
    Samples.assertAnswers(release.resolve("programs-answers.txt"), new Surface(temp), "");

    // The requests have fetched these, and triggered the schedule on its stored input files.
    assertThat(temp.resolve("task-output/a.txt")).hasContent("ALPHA");
    assertBooks(temp.resolve("job-output"));
    Path nightly = temp.resolve("nightly");
    founder.done("job", "status", "nightly.manual-2", "--wait");
    founder.done("job", "output", "nightly.manual-2", "--output-dir", nightly.toString());
    assertBooks(nightly);
  }

  @Tag("upgrade")
  @ParameterizedTest
  @MethodSource(Samples.SINCE_PROGRAMS)
  void backup_ofARelease_hasTheRulesAndTheKeysOfTasks(Path release) throws Exception {
    Samples.unzip(release.resolve("programs.zip"), temp.resolve("sample"));
    founder.done("restore", release.resolve("programs.backup").toString());
    founder.done("journal", "end-hold");
    founder.done("up", "--detach");

    assertFleetFiles(temp.resolve("sample"));
    Samples.assertAnswers(release.resolve("programs-answers.txt"), new Surface(temp), "= describe");
  }

  /** One file was written by hand and applied, and the other is what the release exported. */
  private void assertFleetFiles(Path folder) throws IOException, InterruptedException {
    assertThat(founder.done("apply", "-f", folder.resolve("fleet.yaml").toString()))
        .contains("no changes");
    founder.done(
        "diff", "--exit-code", "--prune", "-f", folder.resolve("exported.yaml").toString());
  }

  private static void assertBooks(Path output) {
    assertThat(output.resolve("a.txt/a.txt")).hasContent("ALPHA");
    assertThat(output.resolve("b.txt/b.txt")).hasContent("BETA");
    assertThat(output.resolve("b.txt/stdout")).hasContent("copied");
  }

  private static String page() {
    try (InputStream in = WEB.toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
