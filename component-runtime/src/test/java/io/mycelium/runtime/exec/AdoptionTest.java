package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.confinement.ProcFile;
import io.mycelium.runtime.supervisor.ProcessId;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import io.mycelium.runtime.supervisor.Supervisor;
import io.mycelium.runtime.supervisor.WatcherReport.Phase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs under the real bubblewrap, whose JVM is killed or loses its lease. */
@Tag("long-work")
final class AdoptionTest extends SupervisedPrograms {
  AdoptionTest(@TempDir Path root) {
    super(root);
  }

  @Test
  void programThatForks_isPaused_andResumesWithItsWholeOutput() throws IOException {
    SupervisedFolder found =
        orphan(
            "i=0; until [ -e $MYCELIUM_STATE/stop ]; do i=$((i+1)); (echo $i >/dev/stderr); echo $i; done; tr a-z A-Z <$MYCELIUM_SECRETS/key",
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
        .hasContent(String.join("\n", adopted.log()) + "\nS3CRET");
    assertThat(adopt(found).text()).as("after a second crash").isEqualTo(adopted.text());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stateFolder_thatHadContentBeforeTheAdoption_isAHiddenInput(boolean hadContent)
      throws IOException {
    SupervisedFolder found =
        orphan(
            "echo up >&2; until [ -e $MYCELIUM_OUTPUTS/stop ]; do sleep 0.02; done",
            Duration.ZERO,
            LONG);
    assertThat(SupervisedFolder.pauseAll(List.of(found))).isEmpty();
    if (hadContent) {
      Files.delete(Files.createFile(root.resolve("fleet/data/gone")));
    }
    Files.createFile(found.path().resolve("outputs/stop"));

    ProgramFixture.Attempt adopted = adopt(found);

    assertThat(adopted.text()).isEmpty();
    assertThat(adopted.usedState().get()).isEqualTo(hadContent);
    assertThat(adopted.result().hiddenInput()).isEqualTo(hadContent ? HiddenInput.STATE : null);
  }

  @Test
  void programInScratch_resumesThere_andItsOutputsAreCollected() throws IOException {
    node.spec = SCRATCH;
    SupervisedFolder found =
        orphan("rm run; echo before >x;" + UNTIL_STOP + "cat a* >>x", Duration.ZERO, LONG);
    assertThat(SupervisedFolder.pauseAll(List.of(found))).isEmpty();
    stop();

    ProgramFixture.Attempt adopted = adopt(found);
    assertThat(adopted.text()).isEmpty();
    assertThat(adopted.folders().outputFiles()).containsOnlyKeys("x");
    assertThat(found.path().resolve("outputs/x")).hasContent("before\nread");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void item_thatTurnsOutLongInAKeptSandbox_isPausedAndAdopted(boolean scratch) throws IOException {
    node.job = "job.short";
    node.spec = scratch ? SCRATCH : node.spec;
    SupervisedFolder found =
        orphan(
            "echo before; %s cat $MYCELIUM_INPUTS/* >$MYCELIUM_OUTPUTS/x".formatted(UNTIL_STOP),
            Duration.ZERO,
            LONG);
    assertThat(SupervisedFolder.pauseAll(List.of(found))).isEmpty();
    assertThat(found.report().phase()).isEqualTo(Phase.PAUSED);
    assertThat(found.record().marks().mark()).contains(":shared:");
    stop();

    ProgramFixture.Attempt adopted = adopt(found);

    assertThat(adopted.text()).isEqualTo("before\n");
    assertThat(adopted.log()).containsExactly("up");
    assertThat(found.path().resolve("outputs/x")).hasContent("read");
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

  @Test
  void secret_isMaskedAfterAnAdoption_althoughItWasChangedAndDeleted() throws IOException {
    SupervisedFolder found =
        orphan(
            "key=$(cat $MYCELIUM_SECRETS/key); printf 'up\\nkey s3c' >&2; until [ -e $MYCELIUM_STATE/stop ]; do sleep 0.02; done; echo ret $key >&2; exit 3",
            LONG,
            LONG);
    assertThat(SupervisedFolder.pauseAll(List.of(found))).isEmpty();
    stop();
    soon(() -> !found.hasProcesses());
    assertThat(found.path().resolve("secrets")).isEmptyDirectory();
    node.secrets.put("key", "changed");

    ProgramFixture.Attempt adopted = adopt(found);

    assertThat(adopted.text()).endsWith("status 3");
    assertThat(adopted.log()).containsExactly("up", "key *** ***");
  }

  @Test
  void secret_inTheResult_failsAnAdoptedAttempt_althoughItWasDeleted() throws IOException {
    SupervisedFolder found = orphan("cat $MYCELIUM_SECRETS/key;" + UNTIL_STOP + "true", LONG, LONG);
    assertThat(SupervisedFolder.pauseAll(List.of(found))).isEmpty();
    stop();
    soon(() -> !found.hasProcesses());

    assertThat(adopt(found).text()).startsWith("failed: [invalid-result]");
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

    ProgramFixture.Attempt attempt = adopt(found);
    assertThat(attempt.text()).contains("can't go on");
    assertThat(attempt.result().lost()).isTrue();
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
    assertThat(attempt.result().lost()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void program_endsWithItsSupervisor(boolean watcher) throws IOException {
    ProgramFixture.Attempt attempt = running();
    Supervisor supervisor = supervised().record().supervisor();
    (watcher ? supervisor.watcher() : supervisor.shell()).handle().orElseThrow().destroyForcibly();

    assertThat(attempt.text()).contains("supervisor was killed");
    assertThat(attempt.result().lost()).isTrue();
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
