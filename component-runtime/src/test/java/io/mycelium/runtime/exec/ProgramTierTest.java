package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.confinement.Confinement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs without a sandbox, and their queue. */
final class ProgramTierTest extends ProgramContract {
  @Override
  ProgramSettings.Mode mode() {
    return ProgramSettings.Mode.OFF;
  }

  @Test
  void attempt_beyondTheCount_waitsAndSaysWhy() throws IOException {
    ProgramFixture.Attempt first = node.run("exec sleep 600");
    var _ = node.run("exec sleep 600");
    ProgramFixture.Attempt given = node.run("echo never >&2");
    ProgramFixture.Attempt last = node.run("echo ran");
    assertThat(last.progress())
        .singleElement()
        .asString()
        .contains("runs 2 programs", "max-running");
    given.running().cancel();
    assertThat(given.text()).isEqualTo("cancelled");
    assertThat(last.running().outcome()).isNotDone();
    first.running().cancel();
    assertThat(last.text()).isEqualTo("ran\n");
    assertThat(given.log()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"exit 0", "exec sleep 600"})
  void programAboveItsQuota_getsSigterm_andFailsWhateverItDoesThen(String then) throws IOException {
    ProgramFixture.Attempt attempt =
        node.run(
            "cd $MYCELIUM_STATE; trap 'echo saved >&2; rm big; %s' TERM; head -c 5M /dev/zero >big; sleep 600 & wait"
                .formatted(then));

    assertThat(attempt.text()).contains("[disk-limit]", "mycelium.storage.components");
    assertThat(attempt.log()).contains("saved");
    assertThat(node.living()).isEmpty();
  }

  @Test
  void attempt_onAFullDisk_namesTheCauseAndARemedy() throws IOException {
    LoadedSlot slot = node.script("cat");
    Path folder = node.root.resolve("fleet/attempt-" + (node.numbers.get() + 1));
    Files.createSymbolicLink(
        Files.createDirectories(folder).resolve("stdin"), Path.of("/dev/full"));

    assertThat(node.start(slot, "input").text())
        .contains("disk is full", "free space")
        .doesNotContain("Exception");
  }

  @Test
  void giveBack_endsOnlyAnAttemptThatWaits() throws IOException {
    node.memoryBytes = 3 * ProgramFixture.MEMORY_BYTES;
    ProgramFixture.Attempt first = node.run("exec sleep 600");
    ProgramFixture.Attempt waits = node.run("echo never");
    assertThat(waits.running().awaitedBytes()).isEqualTo(node.memoryBytes);
    assertThat(first.running().giveBack()).isFalse();
    assertThat(waits.running().giveBack()).isTrue();
    assertThat(waits.text()).isEqualTo("cancelled");
    assertThat(first.running().outcome()).isNotDone();
    first.running().cancel();
  }

  @Test
  void attempt_beyondTheMemory_waitsWhileASmallerOnePasses() throws IOException {
    node.memoryBytes = 3 * ProgramFixture.MEMORY_BYTES;
    ProgramFixture.Attempt first = node.run("exec sleep 600");
    ProgramFixture.Attempt large = node.run("echo large");
    assertThat(large.progress()).singleElement().asString().contains("192 MiB of 320 MiB");
    await().until(first.running()::hasStarted);
    assertThat(node.tier.bytesLeftBy(_ -> true)).isEqualTo(128L << 20);
    assertThat(node.tier.bytesLeftBy(_ -> false)).isEqualTo(320L << 20);
    node.memoryBytes = 0;
    assertThat(node.run("echo small").text()).isEqualTo("small\n");
    first.running().cancel();
    assertThat(large.text()).isEqualTo("large\n");
    node.memoryBytes = 6 * ProgramFixture.MEMORY_BYTES;
    assertThatThrownBy(() -> node.script("")).hasMessageContainingAll("384 MiB", "total-memory");
  }

  @Test
  void load_withoutBubblewrap_saysSo_orIsRefusedWhereItIsRequired() throws IOException {
    Confinement none = Confinement.none("none");
    try (ProgramFixture auto =
            new ProgramFixture(folder.resolve("a"), ProgramSettings.Mode.AUTO, "", none);
        ProgramFixture strict =
            new ProgramFixture(folder.resolve("b"), ProgramSettings.Mode.REQUIRED, "", none)) {
      assertThat(auto.script("").confinement().orElseThrow())
          .contains("no sandbox", "install bubblewrap");
      assertThatThrownBy(() -> strict.script(""))
          .isInstanceOfSatisfying(
              LoadException.class,
              refused ->
                  assertThat(refused.reason()).isEqualTo(LoadException.Reason.SANDBOX_MISSING))
          .hasMessageContainingAll(
              "is required", "apt install bubblewrap", "mycelium.programs.sandbox = auto");
    }
  }

  @Test
  void attempt_isMeasuredOnlyAfterItsFirst100Ms() throws Exception {
    Semaphore readings = new Semaphore(0);
    node.nanos =
        () -> {
          readings.release();
          return 0;
        };
    LoadedSlot slot = node.script("exec sleep 600");
    var _ = node.start(slot, "");
    // The start reads the clock three times, and each round of the wait at least once.
    assertThat(readings.tryAcquire(7, 30, TimeUnit.SECONDS)).isTrue();
    assertThat(slot.memoryBytes()).isZero();

    node.nanos = Duration.ofMillis(100)::toNanos;
    await()
        .atMost(ProgramFixture.SOON)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> slot.memoryBytes() > 0);
  }

  @Test
  void java_isToldItsHome() throws IOException {
    assertThat(node.run("echo \"$JAVA_TOOL_OPTIONS\"").text())
        .containsPattern("-Duser.home=\"/.*/tmp\"");
  }

  @ParameterizedTest
  @CsvSource({
    "MEMORY, [memory-limit], the limit is 64 MiB: raise 'memory'",
    "MACHINE_MEMORY, [memory-limit], programs may use 320 MiB",
    "PROCESSES, [process-limit], the limit is 48"
  })
  void shortage_inTheControlGroup_failsTheAttempt_whateverItsStatus(
      Confinement.Shortage shortage, String code, String limit) throws IOException {
    try (ProgramFixture held =
        new ProgramFixture(folder.resolve("held"), mode(), "", new ShortOf(shortage))) {
      assertThat(held.run("exit 0").text()).contains(code, "the kernel", limit);
    }
  }

  private record ShortOf(Confinement.Shortage what) implements Confinement, Confinement.Held {
    @Override
    public Optional<Shortage> shortage() {
      return Optional.of(what);
    }

    @Override
    public Held hold(String name, long pid, Limits limits) {
      return this;
    }

    @Override
    public Confinement within(String name, Limits together) {
      return this;
    }

    @Override
    public String describe() {
      return "short of " + what;
    }

    @Override
    public void endLeftovers(String names, List<String> spared) {}

    @Override
    public void kill() {}

    @Override
    public void close() {}
  }
}
