package io.mycelium.testbed.vm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.DeployFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Machines on nodes that have no images, and room for one guest each. */
@Tag("vm")
final class MachinePlacementEndToEnd {
  private static final Path GUEST = DeployFiles.HOME.resolve("build/test-guest");
  private static final Path MEMORY =
      Path.of("/dev/shm", "mycelium-test-" + UUID.randomUUID().toString().substring(0, 8));
  private static final String FILES = " --file %1$s/vmlinuz --file %1$s/initrd".formatted(GUEST);

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withSetting("mycelium.configuration.vm-manager.memory-folder", "\"" + MEMORY + "\"")
              .withSetting("mycelium.isolation.process.max-memory", "500 MiB")
              .publishing("distributed-ram", "1h")
              .publishing("vm-manager", "1h"));

  private final Fleet fleet = FLEET.fleet();

  @BeforeAll
  static void buildGuest() {
    TestPrograms.done(
        TestPrograms.builder(
            List.of(DeployFiles.HOME + "/scripts/build-test-guest", GUEST.toString())));
  }

  @AfterEach
  void stopMachines() {
    machines().forEach(machine -> done("vm stop --force " + machine.path("name").asText()));
    Waiting.awaitTrue(
        "the end of every QEMU", Waiting.LIMIT, () -> TestProcesses.of(MEMORY).isEmpty());
  }

  @AfterAll
  static void freeMemory() {
    TestPrograms.done(TestPrograms.builder(List.of("rm", "-rf", MEMORY.toString())));
  }

  private String done(String line) {
    return fleet.verbs().done(line.split(" ", -1));
  }

  private String refused(String line) {
    return fleet.verbs().refused(line.split(" ", -1));
  }

  private JsonNode machines() {
    return TestJson.parse(done("vm list -o json"));
  }

  private String start(String name, String more) throws IOException {
    return "vm start "
        + Files.writeString(
            fleet.work().resolve(name + ".yaml"),
            """
        name: %s
        memory: 128 MiB
        accelerator: tcg
        kernel: {file: vmlinuz, initrd: initrd, arguments: console=ttyS0 quiet}
        %s
        """
                .formatted(name, more));
  }

  private void awaitOutput(String line, String pattern) {
    Waiting.awaitTrue(
        pattern,
        Waiting.LIMIT,
        () -> fleet.verbs().run(line.split(" ", -1)).output().matches("(?s).*" + pattern + ".*"));
  }

  @Test
  void sentImages_reachTheTargetOfAMigration_andTheReplicaThatResumes() throws IOException {
    Path disk =
        Files.writeString(fleet.work().resolve("data.raw"), "%-512s".formatted("on the disk"));
    String files = FILES + " --file " + disk;
    assertThat(refused(start("sent", "")))
        .contains("'vmlinuz' was not sent with 'vm start --file'");
    assertThat(refused(start("sent", "disks: [{file: data.raw}]") + files + " --on node-1"))
        .contains("its writes would be lost");
    done(
        start("sent", "replicas: 1\ndisks: [{file: data.raw, readOnly: true}]")
            + files
            + " --on node-1");
    Files.delete(disk);
    awaitOutput("vm console sent", "count");
    try (Stream<Path> inputs =
        Files.find(
            fleet.work(), 8, (path, _) -> path.toString().matches(".*/attempts/.*/data.raw"))) {
      assertThat(inputs)
          .hasSize(2)
          .allSatisfy(
              input -> assertThat((int) Files.getAttribute(input, "unix:nlink")).isGreaterThan(1));
    }

    done("vm migrate sent --to node-2");
    awaitOutput("vm list", "node-2 +node-[13] +migrated");
    TestProcesses.of(MEMORY).forEach(ProcessHandle::destroyForcibly);
    awaitOutput("vm list", "node-[13] +node-. +resumed");

    fleet.verbs().done("vm", "console", "sent", "--send", "head -c 11 /dev/vda");
    awaitOutput("vm console sent", "on the disk");
  }

  @Test
  void machines_goToNodesWithRoom_andWaitForItAfterTheLossOfTheirNode() throws IOException {
    for (String name : List.of("one", "two", "three")) {
      done(start(name, "") + FILES);
    }
    assertThat(machines().findValuesAsText("node")).hasSize(3).doesNotHaveDuplicates();
    assertThat(refused(start("four", "") + FILES))
        .contains("no node has room for machine four", "max-memory");

    FleetNode last = fleet.nodes().getLast();
    String other =
        machines()
            .valueStream()
            .filter(it -> !it.at("/facts/node").asText().equals(last.id()))
            .findFirst()
            .orElseThrow()
            .path("name")
            .asText();
    last.kill();
    awaitOutput("vm list", "waiting[^\n]*no node has room");
    done("vm stop --force " + other);

    awaitOutput("vm list", "running[^\n]*rebooted");
    fleet.heal();
  }
}
