package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.confinement.ProcFile;
import io.mycelium.runtime.supervisor.ProcessId;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import io.mycelium.runtime.supervisor.Supervisor;
import io.mycelium.runtime.supervisor.WatcherReport.Phase;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs under the real bubblewrap, whose JVM is killed or loses its lease. */
@Tag("long-work")
final class AdoptionTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final String UNTIL_STOP =
      "echo up >&2; until [ -e $MYCELIUM_STATE/stop ]; do sleep 0.02; done;";

  private final Path root;
  private final ProgramFixture node;

  AdoptionTest(@TempDir Path root) {
    this.root = root;
    this.node = new ProgramFixture(root, ProgramSettings.Mode.REQUIRED);
  }

  /** The JVM that starts a script, and runs until its standard input ends. */
  static final class FirstJvm {
    public static void main(String[] arguments) throws IOException {
      Path root = Path.of(arguments[0]);
      try (ProgramFixture first = new ProgramFixture(root, ProgramSettings.Mode.REQUIRED);
          PrintStream log = new PrintStream(root.resolve("log").toFile(), UTF_8)) {
        first.secrets.put("key", "s3cret");
        first.alsoLog = line -> log.writeBytes((line + "\n").getBytes(UTF_8));
        first.supervise(Duration.parse(arguments[2]), Duration.parse(arguments[3]));
        var _ = first.run(arguments[1]);
        var _ = System.in.read();
      }
    }
  }

  @AfterEach
  void leavesNoProcess() {
    node.close();
    SupervisedFolder.allIn(root.resolve("fleet")).forEach(SupervisedFolder::kill);
    soon(() -> node.living().isEmpty());
  }

  private static void soon(Callable<Boolean> condition) {
    await().atMost(ProgramFixture.SOON).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  private SupervisedFolder supervised() {
    return SupervisedFolder.allIn(root.resolve("fleet")).getFirst();
  }

  private SupervisedFolder orphan(String script, Duration continuation, Duration pause)
      throws IOException {
    Process jvm =
        new ProcessBuilder(
                Sandbox.JAVA_HOME.resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                FirstJvm.class.getName(),
                root.toString(),
                script,
                continuation.toString(),
                pause.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      soon(() -> root.resolve("log").toFile().length() > 0);
    } finally {
      jvm.destroyForcibly().onExit().join();
    }
    return supervised();
  }

  private ProgramFixture.Attempt adopt(SupervisedFolder found) throws IOException {
    return node.resume(found.path(), Files.readAllLines(root.resolve("log")));
  }

  private void stop() throws IOException {
    Files.createFile(root.resolve("fleet/data/stop"));
  }

  @Test
  void programThatForks_isPaused_andResumesWithItsWholeOutput() throws IOException {
    SupervisedFolder found =
        orphan(
            "i=0; until [ -e $MYCELIUM_STATE/stop ]; do i=$((i+1)); (echo $i >/dev/stderr); echo $i; done; cat $MYCELIUM_SECRETS/key",
            Duration.ZERO,
            LONG);
    assertThat(SupervisedFolder.pauseAll(List.of(found))).isEmpty();
    assertThat(found.report().phase()).isEqualTo(Phase.PAUSED);
    assertThat(found.record().supervisor().init().handle().orElseThrow().descendants())
        .isNotEmpty()
        .allMatch(
            each ->
                ProcFile.value(ProcFile.read(Path.of("/proc/" + each.pid(), "status")), "State:")
                    .matches("[TZD]"));

    stop();
    ProgramFixture.Attempt adopted = adopt(found);

    assertThat(adopted.outcome()).isInstanceOf(TaskOutcome.Succeeded.class);
    assertThat(adopted.log())
        .isEqualTo(
            IntStream.rangeClosed(1, adopted.log().size()).mapToObj(Integer::toString).toList());
    assertThat(found.path().resolve("stdout"))
        .hasContent(String.join("\n", adopted.log()) + "\ns3cret");
    assertThat(adopt(found).text()).as("after a second crash").isEqualTo(adopted.text());
  }

  @Test
  void programThatContinues_leavesItsResult_andNoSecret() throws IOException {
    SupervisedFolder found = orphan(UNTIL_STOP + "seq 20000 >&2; echo done", LONG, LONG);
    assertThat(SupervisedFolder.pauseAll(List.of(found))).isEmpty();
    stop();
    soon(() -> !found.hasProcesses());
    assertThat(found.path().resolve("secrets")).isEmptyDirectory();

    ProgramFixture.Attempt adopted = adopt(found);
    assertThat(adopted.text()).isEqualTo("done\n");
    assertThat(adopted.log()).hasSize(20_001);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "head -c 9000000 /dev/zero >/tmp/a; sleep 600",
        "dd if=/dev/zero bs=80M | sleep 600"
      })
  void programThatContinues_isPausedAboveALimit(String excess) throws IOException {
    SupervisedFolder found = orphan(UNTIL_STOP + excess, LONG, LONG);
    stop();
    soon(() -> found.report().phase() == Phase.PAUSED);

    assertThat(adopt(found).text()).containsPattern("(disk|memory)-limit");
  }

  @Test
  void pause_ends_withoutANodeOrWarden() throws IOException {
    SupervisedFolder found = orphan(UNTIL_STOP, Duration.ZERO, Duration.ZERO);
    soon(() -> node.living().isEmpty());
    assertThat(found.path().resolve("secrets")).isEmptyDirectory();

    assertThat(adopt(found).text()).contains("can't go on");
    assertThat(node.lost).isTrue();
  }

  private ProgramFixture.Attempt running() throws IOException {
    node.supervise(Duration.ZERO, LONG);
    return node.run("trap 'exit 0' TERM;" + UNTIL_STOP + "echo done").whenLogged("up");
  }

  private void pause() throws IOException {
    node.lease(Duration.ZERO);
    soon(() -> supervised().report().phase() == Phase.PAUSED);
  }

  @Test
  void programOfAFrozenJvm_isPausedUntilTheNextContact() throws IOException {
    ProgramFixture.Attempt attempt = running();
    pause();
    stop();
    node.lease(LONG);

    assertThat(attempt.text()).isEqualTo("done\n");
  }

  @Test
  void programThatRunsAgainInItsPause_isKilled() throws IOException {
    ProgramFixture.Attempt attempt = running();
    pause();
    long program = supervised().record().supervisor().init().children().getFirst().pid();
    new ProcessBuilder("sh", "-c", "kill -s CONT " + program).start().onExit().join();

    assertThat(attempt.text()).contains("did not stay paused");
    assertThat(node.lost).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void program_endsWithItsSupervisor(boolean watcher) throws IOException {
    ProgramFixture.Attempt attempt = running();
    Supervisor supervisor = supervised().record().supervisor();
    (watcher ? supervisor.watcher() : supervisor.shell()).handle().orElseThrow().destroyForcibly();

    assertThat(attempt.text()).contains("supervisor was killed");
    assertThat(node.lost).isTrue();
  }

  @Test
  void copy_reusedProcessId_andCancelledAttempt_areNotTakenForTheProgram() throws IOException {
    ProgramFixture.Attempt attempt = running();
    Path copy = Files.createDirectory(root.resolve("copy"));
    Files.copy(supervised().path().resolve("attempt.json"), copy.resolve("attempt.json"));
    assertThat(SupervisedFolder.open(copy)).isEmpty();
    assertThat(new ProcessId(supervised().record().supervisor().init().pid(), "1").handle())
        .isEmpty();

    attempt.running().cancel();
    assertThat(SupervisedFolder.open(attempt.folders().root())).isEmpty();
    assertThat(attempt.text()).isEqualTo("cancelled");
  }
}
