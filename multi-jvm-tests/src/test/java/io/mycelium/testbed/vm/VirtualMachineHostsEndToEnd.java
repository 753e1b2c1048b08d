package io.mycelium.testbed.vm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.Fault;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Host;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostFleetExtension;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A replicated guest on three hosts, of which its own is cut off and then frozen whole. */
@Tag("vm-hosts")
final class VirtualMachineHostsEndToEnd {
  private static final Path HOME =
      Path.of(System.getProperty("mycelium.home", "..")).toAbsolutePath().normalize();
  private static final Path GUEST = HOME.resolve("build/test-guest");
  private static final Path MEMORY =
      Path.of("/dev/shm", "mycelium-test-" + UUID.randomUUID().toString().substring(0, 8));
  private static final Pattern COUNTER = Pattern.compile("count (\\d+) boot ([0-9a-f]{8})");
  private static final String SPEC =
      """
      name: web
      memory: 128 MiB
      accelerator: tcg
      kernel: {file: vmlinuz, initrd: initrd, arguments: console=ttyS0 quiet bare=1}
      replicas: 1
      epochsPerSecond: 2
      """;

  @RegisterExtension
  static final HostFleetExtension FLEET =
      HostFleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(3)
              .withSetting("mycelium.configuration.vm-manager.image-folders", "\"" + GUEST + "\"")
              .withSetting("mycelium.configuration.vm-manager.memory-folder", "\"" + MEMORY + "\"")
              .publishing("distributed-ram", "1h")
              .publishing("vm-manager", "1h"));

  private final HostFleet fleet = FLEET.fleet();

  @BeforeAll
  static void buildGuest() {
    TestPrograms.done(
        TestPrograms.builder(
            List.of(HOME.resolve("scripts/build-test-guest").toString(), GUEST.toString())));
  }

  @AfterAll
  static void freeMemory() {
    TestPrograms.done(TestPrograms.builder(List.of("rm", "-rf", MEMORY.toString())));
  }

  @Test
  void guest_whenItsHostIsCutOffOrFrozen_goesOnAsOneCopy() throws IOException {
    Path spec = Files.writeString(GUEST.resolve("web.yaml"), SPEC);
    fleet.verbs().done("vm", "start", spec.toString());
    MatchResult booted = counter();

    HostNode cutOff = awaitProtected();
    ProcessHandle first = onlyGuest();
    List<Host> rest = fleet.others(cutOff).stream().map(HostNode::host).toList();
    try (Fault _ = fleet.network().partition(List.of(cutOff.host()), rest)) {
      awaitOtherThan(first);
      assertThat(TestProcesses.of(MEMORY)).as("the guests in a partition").doesNotContain(first);
    }
    fleet.heal();
    HostNode frozen = awaitProtected();
    assertThat(frozen.id()).isNotEqualTo(cutOff.id());
    MatchResult afterPartition = assertAhead(booted);

    ProcessHandle second = onlyGuest();
    ProcessHandle third;
    try (Fault _ = frozen.host().freeze()) {
      third = awaitOtherThan(second);
      Waiting.awaitTrue(
          "the guest's output on another host",
          Waiting.LIMIT,
          () -> fleet.others(frozen).stream().anyMatch(VirtualMachineHostsEndToEnd::hasOutput));
    }
    Waiting.awaitTrue(
        "the end of the woken guest",
        Waiting.LIMIT,
        () -> !TestProcesses.of(MEMORY).contains(second));
    fleet.heal();
    assertThat(awaitProtected().id()).isNotEqualTo(frozen.id());
    assertThat(onlyGuest()).isEqualTo(third);
    assertAhead(afterPartition);

    fleet.verbs().done("vm", "stop", "--force", "web");
    Waiting.awaitTrue(
        "the end of every QEMU", Waiting.LIMIT, () -> TestProcesses.of(MEMORY).isEmpty());
  }

  private static boolean hasOutput(HostNode node) {
    JsonNode console = node.api().get("/components/vm-manager/machines/web/console").body();
    return COUNTER.matcher(console.path("text").asText()).find();
  }

  private static ProcessHandle onlyGuest() {
    List<ProcessHandle> guests = TestProcesses.of(MEMORY);
    assertThat(guests).hasSize(1);
    return guests.getFirst();
  }

  private static ProcessHandle awaitOtherThan(ProcessHandle old) {
    return Waiting.awaitPresent(
        "another QEMU",
        Waiting.LIMIT,
        () -> TestProcesses.of(MEMORY).stream().filter(it -> !it.equals(old)).findFirst());
  }

  /** The machine's node, once it runs there and has a replica. */
  private HostNode awaitProtected() {
    return Waiting.awaitPresent(
        "a replica",
        Waiting.LIMIT,
        () ->
            Optional.of(fleet.verbs().run("vm", "list", "-o", "json"))
                .filter(it -> it.code() == 0)
                .map(it -> TestJson.parse(it.output()).at("/0/facts"))
                .filter(it -> it.path("state").asText().equals("running"))
                .filter(it -> it.path("replicas").size() == 1)
                .map(it -> fleet.nodeOfId(it.path("node").asText())));
  }

  private MatchResult counter() {
    return Waiting.awaitPresent(
        "the counter",
        Waiting.LIMIT,
        () ->
            COUNTER
                .matcher(fleet.verbs().run("vm", "console", "web").output())
                .results()
                .reduce((_, next) -> next));
  }

  private MatchResult assertAhead(MatchResult before) {
    MatchResult now = counter();
    assertThat(now.group(2)).as("the boot").isEqualTo(before.group(2));
    assertThat(Long.parseLong(now.group(1))).isGreaterThan(Long.parseLong(before.group(1)));
    return now;
  }
}
