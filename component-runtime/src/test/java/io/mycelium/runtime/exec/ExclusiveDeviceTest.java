package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Attempts of one JVM and of two that ask for the same exclusive device. */
@Tag("long-work")
final class ExclusiveDeviceTest extends SupervisedPrograms {
  ExclusiveDeviceTest(@TempDir Path root) {
    super(root);
    node.sandbox = GPU;
  }

  /** Starts an attempt, in folders that the other JVM does not use, and sees it wait. */
  private ProgramFixture.Attempt waiting() throws IOException {
    node.numbers.addAndGet(50);
    ProgramFixture.Attempt attempt = node.run("echo next");
    await().during(Duration.ofMillis(1_500)).until(() -> !attempt.running().hasStarted());
    assertThat(attempt.progress())
        .containsExactly(
            "not started: another attempt has the device 'gpu' (mycelium.programs.devices.gpu.exclusive)");
    return attempt;
  }

  @Test
  void attempt_waitsForAPausedHolder_andKeepsNoOtherProgramWaiting() throws IOException {
    ProgramFixture.Attempt holder = running();
    pause();
    ProgramFixture.Attempt next = waiting();
    ProgramFixture.Attempt cancelled = node.run("echo never");
    node.lease(LONG);

    node.isCheck = true;
    assertThat(node.run("test -c /mycelium/devices/gpu && echo check").text()).isEqualTo("check\n");
    node.isCheck = false;
    node.sandbox = SandboxSpec.NONE;
    assertThat(node.run("echo other").text()).isEqualTo("other\n");
    cancelled.running().cancel();
    assertThat(cancelled.text()).isEqualTo("cancelled");
    assertThat(next.running().hasStarted()).isFalse();

    stop();
    assertThat(holder.text()).isEqualTo("done\n");
    assertThat(next.text()).isEqualTo("next\n");
  }

  @Test
  void attempt_waitsForThatOfAnotherNode() throws IOException {
    Process other = startJvm(UNTIL_STOP, Duration.ZERO, LONG);
    try {
      awaitItsLog();
      ProgramFixture.Attempt next = waiting();
      stop();
      assertThat(next.text()).isEqualTo("next\n");
      assertThat(other.isAlive()).isTrue();
    } finally {
      other.destroyForcibly().onExit().join();
    }
  }

  @Test
  void holder_keepsTheDevice_whenItsNodeRestarts() throws IOException {
    SupervisedFolder found = orphan(UNTIL_STOP + "echo done", Duration.ZERO, LONG);
    assertThat(SupervisedFolder.pauseAll(List.of(found))).isEmpty();
    ProgramFixture.Attempt next = waiting();

    ProgramFixture.Attempt adopted = adopt(found);
    await().during(Duration.ofMillis(1_500)).until(() -> !next.running().hasStarted());
    stop();
    assertThat(adopted.text()).isEqualTo("done\n");
    assertThat(next.text()).isEqualTo("next\n");
  }

  @Test
  void device_isFree_whenItsHolderAndItsNodeAreKilled() throws IOException {
    SupervisedFolder found = orphan(UNTIL_STOP, LONG, LONG);
    ProgramFixture.Attempt next = waiting();
    assertThat(found.kill()).isEmpty();
    assertThat(next.text()).isEqualTo("next\n");
  }

  @Test
  void lock_thatCannotBeWritten_isNamed_andTriedAgain() throws IOException {
    Path obstacle = Files.createDirectories(root.resolve("fleet")).resolve("device-locks");
    Files.createFile(obstacle);
    ProgramFixture.Attempt attempt = node.run("echo next");
    assertThat(attempt.progress().getFirst()).contains("can't be locked", obstacle.toString());
    Files.delete(obstacle);
    assertThat(attempt.text()).isEqualTo("next\n");
  }

  @Test
  void offers_ofOneDevice_excludeEachOther_alsoThroughALink() throws IOException {
    Path device = Path.of("/dev/null");
    DeviceLocks locks = new DeviceLocks(root.resolve("locks"));
    HostOffer direct = exclusive("direct", device);
    HostOffer linked = exclusive("linked", Files.createSymbolicLink(root.resolve("link"), device));
    DeviceLocks.Claim first = locks.claim(List.of(direct));
    DeviceLocks.Claim both = locks.claim(List.of(linked, direct));

    assertThat(first.take()).isEmpty();
    assertThat(locks.claim(List.of(linked)).take().orElse("")).contains("has the device 'linked'");

    first.release();
    await().until(() -> both.take().isEmpty());
    both.release();
  }

  private static HostOffer exclusive(String name, Path path) {
    List<ComponentId> users = List.of(new ComponentId("user"));
    return new HostOffer(
        HostOffer.Kind.DEVICES, name, path, false, users, HostOffer.Driver.NONE, true, false);
  }
}
