package io.mycelium.testbed.vm;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.DeployFiles;
import io.mycelium.testbed.support.Tutorial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Debian with cloud-init, booted from a replicated volume as its page says. */
@Tag("vm-debian")
final class DebianGuestEndToEnd {
  private static final Path IMAGE = DeployFiles.HOME.resolve("build/debian-guest/debian.raw");
  private static final Path MEMORY =
      Path.of("/dev/shm", "mycelium-test-" + UUID.randomUUID().toString().substring(0, 8));
  private static final Duration BOOT_LIMIT = Duration.ofMinutes(10);

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withSetting("mycelium.configuration.vm-manager.memory-folder", "\"" + MEMORY + "\"")
              .publishing("storage-management", "1h")
              .publishing("distributed-ram", "1h")
              .publishing("vm-manager", "1h"));

  private final Fleet fleet = FLEET.fleet();

  @AfterAll
  static void freeMemory() {
    TestPrograms.done(TestPrograms.builder(List.of("rm", "-rf", MEMORY.toString())));
  }

  private String done(String line) {
    return fleet.verbs().done(line.split(" ", -1));
  }

  private void awaitConsole(String text) {
    Waiting.awaitTrue(
        "'%s' on the console".formatted(text),
        BOOT_LIMIT,
        () -> fleet.verbs().run("vm", "console", "debian").output().contains(text));
  }

  private void type(String line, String answer) {
    fleet.verbs().done("vm", "console", "debian", "--send", line);
    awaitConsole(answer);
  }

  private void logIn() {
    awaitConsole("cloud-init is done");
    type("", "debian login:");
    type("root", "Password:");
    type("change-me", "root@debian:~#");
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void debian_takesItsSeed_keepsItsShellThroughAMigration_andItsFilesThroughAKill()
      throws IOException, InterruptedException {
    if (Files.notExists(IMAGE)) {
      Path log = fleet.work().resolve("build.log");
      Process build =
          new ProcessBuilder(
                  DeployFiles.HOME + "/docs/examples/build-debian-guest", IMAGE.toString())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      assertThat(build.waitFor()).as("%s", Files.readString(log)).isZero();
    }
    Path spec = fleet.work().resolve("debian.yaml");
    for (Tutorial.Block block :
        Tutorial.read(DeployFiles.HOME.resolve("components/vm-manager/debian.md")).blocks()) {
      if (block.isFile()) {
        Files.writeString(spec, block.text());
      } else if (block.argument().equals("start")) {
        block
            .text()
            .replace("./mycelium ", "")
            .replace("debian.raw", IMAGE.toString())
            .replace("debian.yaml", spec.toString())
            .lines()
            .forEach(this::done);
      }
    }
    logIn();
    type("mark=$((6 * 7)); echo kept-$mark >file; sync; cat file", "kept-42");

    done("vm migrate debian --to node-2 --timeout 300");
    type("echo moved-$mark", "moved-42");

    FleetNode host = fleet.nodes().get(1);
    host.kill();
    Waiting.awaitPresent(
        "a reboot",
        BOOT_LIMIT,
        () ->
            Optional.of(fleet.verbs().run("vm", "list"))
                .filter(it -> it.output().contains("rebooted")));
    logIn();
    type("cat file", "kept-42");
    assertThat(done("vm stop debian --timeout 300")).contains("is stopped");
  }
}
