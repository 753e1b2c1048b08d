package io.mycelium.runtime.exec;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.runtime.supervisor.SupervisedFolder;
import io.mycelium.runtime.supervisor.WatcherReport.Phase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Faults that meet a supervised program before, during or after its pause. */
@Tag("long-work")
final class SupervisorFaultsTest extends SupervisedPrograms {
  private static final Path FULL_DISK = Path.of("/dev/full");

  SupervisorFaultsTest(@TempDir Path root) {
    super(root);
  }

  private ProgramFixture.Attempt start(String script) throws IOException {
    node.supervise(Duration.ZERO, LONG);
    return node.run(script).whenLogged("up");
  }

  @Test
  void backgroundWork_isNotTakenForIdle_whileItIsPaused() throws IOException {
    ProgramFixture.Attempt attempt =
        start(
            "echo up >&2; (until [ -e $MYCELIUM_STATE/stop ]; do :; done; echo late >$MYCELIUM_OUTPUTS/f) >/dev/null &");
    soon(() -> !attempt.progress().isEmpty());
    pause();
    AtomicLong skippedSeconds = new AtomicLong();
    node.nanos = () -> System.nanoTime() + SECONDS.toNanos(skippedSeconds.incrementAndGet());
    soon(() -> skippedSeconds.get() > 40 || attempt.running().outcome().isDone());
    node.nanos = () -> System.nanoTime() + SECONDS.toNanos(skippedSeconds.get());
    stop();
    node.lease(LONG);

    assertThat(attempt.text()).isEmpty();
    assertThat(attempt.folders().outputs().resolve("f")).hasContent("late");
  }

  @Test
  void quota_thatIsExceededWithoutAJvm_pauses_andTheNextJvmSendsSigterm() throws IOException {
    SupervisedFolder found = orphan("trap 'echo saved >&2; exit 0' TERM;" + UNTIL_STOP, LONG, LONG);
    Files.write(root.resolve("fleet/data/big"), new byte[5 << 20]);
    soon(() -> found.report().phase() == Phase.PAUSED);

    ProgramFixture.Attempt adopted = adopt(found);

    assertThat(adopted.text()).contains("[disk-limit]", "mycelium.storage.components");
    assertThat(adopted.log()).contains("saved");
    assertThat(found.exitStatus()).isEmpty();
  }

  @Test
  void failureAfterAnAdoption_quotesTheLineFromBefore() throws IOException {
    SupervisedFolder found = orphan(UNTIL_STOP + "exit 3", Duration.ZERO, LONG);
    editRecord(found, "\"hasSecrets\":true", "\"hasSecrets\":false");
    stop();

    ProgramFixture.Attempt attempt = adopt(found);
    assertThat(attempt.text()).endsWith("status 3: up");
    assertThat(attempt.result().lost()).isFalse();
  }

  private static void editRecord(SupervisedFolder found, String from, String to)
      throws IOException {
    Path record = found.path().resolve("attempt.json");
    Files.writeString(record, Files.readString(record).replace(from, to));
  }

  @Test
  void failureAfterTheJavaRuntimeWasDeleted_isALostAttempt() throws IOException {
    Path java = Files.createDirectories(root.resolve("visible/runtime/bin")).resolve("java");
    Files.copy(Path.of("/bin/sh"), java);
    SupervisedFolder found = orphan(java + " -c '" + UNTIL_STOP + "exit 1'", Duration.ZERO, LONG);
    editRecord(found, Sandbox.JAVA_HOME.toString(), root.resolve("visible/runtime").toString());
    assertThat(supervised().usesDeletedJava()).isFalse();
    Files.delete(java);
    assertThat(supervised().usesDeletedJava()).isTrue();
    stop();

    ProgramFixture.Attempt attempt = adopt(found);
    assertThat(attempt.text()).contains("Java runtime");
    assertThat(attempt.result().lost()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"linked, false", "linked for 0.4.0, false", "replaced, true"})
  void failureAfterAnUpgrade_isALostAttempt_onlyIfJavaIsAnotherFile(String change, boolean lost)
      throws IOException {
    Path runtime = root.resolve("visible/runtime");
    Path java = Files.createFile(Files.createDirectories(runtime.resolve("bin")).resolve("java"));
    SupervisedFolder found = orphan(UNTIL_STOP + "exit 3", Duration.ZERO, LONG);
    editRecord(found, Sandbox.JAVA_HOME.toString(), runtime.toString());
    editRecord(
        found,
        "\"javaInode\":" + Files.getAttribute(Sandbox.JAVA_HOME.resolve("bin/java"), "unix:ino"),
        (change.endsWith("0.4.0") ? "\"unknown\":" : "\"javaInode\":")
            + Files.getAttribute(java, "unix:ino"));
    Files.createLink(runtime.resolve("next"), java);
    if (change.equals("replaced")) {
      Files.delete(java);
      Files.createFile(java);
    }
    stop();

    ProgramFixture.Attempt attempt = adopt(found);
    assertThat(attempt.text()).contains(lost ? "Java runtime" : "status 3");
    assertThat(attempt.result().lost()).isEqualTo(lost);
  }

  @Test
  void watcherThatIsKilledWithoutAJvm_leavesNoProcessOrSecret() throws IOException {
    SupervisedFolder found = orphan(UNTIL_STOP, LONG, LONG);
    found.record().supervisor().watcher().handle().orElseThrow().destroyForcibly();

    soon(() -> node.living().isEmpty());
    assertThat(found.path().resolve("secrets")).isEmptyDirectory();
    assertThat(found.isAdoptable()).isFalse();
  }

  @Test
  void programThatIsKilledThroughItsFolder_hasNotFailed() throws IOException {
    ProgramFixture.Attempt attempt = running();
    assertThat(supervised().kill()).isEmpty();

    assertThat(attempt.text()).contains("can't go on");
    assertThat(attempt.result().lost()).isTrue();
  }

  @Test
  void erasureOfAPausedProgram_leavesNothing() throws IOException {
    SupervisedFolder found =
        orphan("echo private | tee /tmp/a $MYCELIUM_OUTPUTS/a;" + UNTIL_STOP, Duration.ZERO, LONG);
    assertThat(SupervisedFolder.pauseAll(List.of(found))).isEmpty();

    SupervisedFolder.erase(found.path());

    assertThat(node.living()).isEmpty();
    assertThat(found.path()).doesNotExist();
  }

  @Test
  void processThatRunsAgain_isKilled_althoughAnotherWaitsInTheKernel() throws IOException {
    // The parent stays in vfork while its child opens the pipe.
    ProgramFixture.Attempt attempt =
        start(
            """
        mkfifo /tmp/pipe
        python3 -c 'import os; os.posix_spawn("/bin/true", ["true"], {},
          file_actions=[(os.POSIX_SPAWN_OPEN, 0, "/tmp/pipe", os.O_RDONLY, 0)])' &
        until grep -q . /proc/$!/task/$!/children; do sleep 0.02; done
        echo up >&2; wait""");
    pause();
    long program = supervised().record().supervisor().init().children().getFirst().pid();
    new ProcessBuilder("sh", "-c", "kill -s CONT " + program).start().onExit().join();

    assertThat(attempt.text()).contains("did not stay paused");
  }

  @Test
  void program_thatNobodyAdopts_isKilledWhenTheLeaseEnds_andItsAttemptIsLost() throws IOException {
    node.lostAfter = Duration.ZERO;
    ProgramFixture.Attempt attempt = running();

    node.lease(Duration.ZERO);

    assertThat(attempt.text()).contains("its node had no lease");
    assertThat(attempt.result().lost()).isTrue();
    assertThat(node.living()).isEmpty();
  }

  @Test
  void program_thatNobodyAdopts_isNotKept_andSucceedsWithinTheLease() throws IOException {
    node.lostAfter = Duration.ZERO;
    ProgramFixture.Attempt attempt = running();
    soon(() -> attempt.folders().root().resolve("state").toFile().length() > 1);
    assertThat(SupervisedFolder.open(attempt.folders().root())).isEmpty();

    stop();

    assertThat(attempt.text()).isEqualTo("done\n");
  }

  @Test
  void fullDiskUnderTheResult_isNoSuccess() throws IOException {
    Path folder = Files.createDirectories(root.resolve("fleet/attempt-2"));
    Files.createSymbolicLink(folder.resolve("stdout"), FULL_DISK);
    ProgramFixture.Attempt attempt = running();
    stop();

    assertThat(attempt.text()).contains("disk-limit", "free disk space");
  }

  @Test
  void fullDiskUnderTheLog_leavesAMarkedGap_andTheProgramGoesOn() throws IOException {
    ProgramFixture.Attempt attempt =
        start(
            UNTIL_STOP
                + "yes $(seq 300) | head -n 1500 >&2; cd $MYCELIUM_STATE; rm stop;"
                + UNTIL_STOP
                + "echo last >&2; echo done");
    Path next = Files.createSymbolicLink(supervised().path().resolve("log/stderr.1"), FULL_DISK);
    stop();
    soon(
        () ->
            !Files.exists(root.resolve("fleet/data/stop")) || attempt.running().outcome().isDone());
    Files.delete(next);
    Files.writeString(root.resolve("fleet/data/stop"), "");

    assertThat(attempt.text()).isEqualTo("done\n");
    assertThat(attempt.log()).endsWith("last").anyMatch(line -> line.contains("output is missing"));
  }
}
