package io.mycelium.testbed.vm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.SparePorts;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetException;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.KubernetesApi;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Bundled;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.Tutorial.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real guests in a fleet of three nodes, beginning with the commands of the operators' page. */
@Tag("vm")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class VirtualMachinesEndToEnd {
  private static final Path HOME =
      Path.of(System.getProperty("mycelium.home", "..")).toAbsolutePath().normalize();
  private static final Path GUEST = HOME.resolve("build/test-guest");
  private static final Path MEMORY =
      Path.of("/dev/shm", "mycelium-test-" + UUID.randomUUID().toString().substring(0, 8));
  private static final Pattern COUNTER = Pattern.compile("count (\\d+) boot ([0-9a-f]{8})");

  /** A node's start can make a link too slow, and the link's node is then left out for a minute. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withSetting("mycelium.configuration.vm-manager.image-folders", "\"" + GUEST + "\"")
              .withSetting("mycelium.configuration.vm-manager.memory-folder", "\"" + MEMORY + "\"")
              .withSetting("mycelium.configuration.vm-manager.link-patience", "3s")
              .withSetting("mycelium.instance.idle-grace", "12s")
              .publishing("distributed-ram", "1h")
              .publishing("vm-manager", "1h"));

  private final Fleet fleet = FLEET.fleet();

  @BeforeAll
  static void buildGuest() {
    TestPrograms.done(
        TestPrograms.builder(
            List.of(HOME.resolve("scripts/build-test-guest").toString(), GUEST.toString())));
    for (FleetNode node : FLEET.fleet().nodes()) {
      Waiting.awaitTrue(
          node + " to know the releases",
          LIMIT,
          () ->
              node.api()
                  .get("/v1/components/vm-manager")
                  .body()
                  .at("/facts/latest")
                  .asText()
                  .equals(Bundled.version("vm-manager")));
    }
  }

  @AfterEach
  void stopMachines() {
    for (JsonNode machine : TestJson.parse(done("vm list -o json"))) {
      done("vm stop --force " + machine.path("name").asText());
    }
    Waiting.awaitTrue("the end of every QEMU", LIMIT, () -> guests().isEmpty());
  }

  @AfterAll
  static void freeMemory() {
    TestPrograms.done(TestPrograms.builder(List.of("rm", "-rf", MEMORY.toString())));
  }

  private static List<ProcessHandle> guests() {
    return TestProcesses.of(MEMORY);
  }

  private String done(String line) {
    return fleet.verbs().done(line.split(" ", -1));
  }

  private String refused(String line) {
    return fleet.verbs().refused(line.split(" ", -1));
  }

  private Path spec(String name, String arguments, String more) throws IOException {
    return Files.writeString(
        fleet.work().resolve(name + ".yaml"),
        """
      name: %s
      memory: 128 MiB
      accelerator: tcg
      kernel: {file: vmlinuz, initrd: initrd, arguments: console=ttyS0 quiet %s}
      %s
      """
            .formatted(name, arguments, more));
  }

  /** The facts of the only machine, once they meet the condition. */
  private JsonNode await(String what, Predicate<JsonNode> condition) {
    try {
      return Waiting.awaitPresent(
          what,
          LIMIT,
          () ->
              Optional.of(fleet.verbs().run("vm", "list", "-o", "json"))
                  .filter(it -> it.code() == 0)
                  .map(it -> TestJson.parse(it.output()).at("/0/facts"))
                  .filter(condition));
    } catch (FleetException e) {
      throw new FleetException(e.getMessage() + "\n" + done("vm list --all -o yaml"), e);
    }
  }

  private JsonNode awaitProtected(String detail) {
    return await(
        "a replica after '%s'".formatted(detail),
        it -> it.path("replicas").size() == 1 && it.path("detail").asText().contains(detail));
  }

  private FleetNode nodeOf(JsonNode id) {
    return fleet.nodeOfId(id.asText());
  }

  private List<MatchResult> counters(String name) {
    return Waiting.awaitPresent(
        "the counter",
        LIMIT,
        () ->
            Optional.of(
                    COUNTER
                        .matcher(fleet.verbs().run("vm", "console", name).output())
                        .results()
                        .toList())
                .filter(it -> !it.isEmpty()));
  }

  private static long count(MatchResult counter) {
    return Long.parseLong(counter.group(1));
  }

  /** The first line on the new node is of the same boot, and not behind the given one. */
  private MatchResult assertGoesOn(String name, MatchResult before) {
    List<MatchResult> after = counters(name);
    assertThat(after.getFirst().group(2)).isEqualTo(before.group(2));
    assertThat(count(after.getFirst())).isGreaterThanOrEqualTo(count(before));
    return after.getFirst();
  }

  private static List<Block> page() throws IOException {
    return Tutorial.read(HOME.resolve("components/vm-manager/README.md")).blocks();
  }

  /** Runs the lines of a block; files are in the test's folder, and the port is a free one. */
  private String run(Block block, String port) {
    StringBuilder output = new StringBuilder();
    for (String line : block.text().replace("8080", port).lines().toList()) {
      String command =
          line.replaceAll(" (\\w+\\.yaml)", " " + fleet.work() + "/$1")
              .replaceAll("--file (?!images/)", "--file " + fleet.work() + "/")
              .replace("images/", GUEST + "/");
      output.append(
          command.startsWith("./mycelium ")
              ? done(command.substring("./mycelium ".length()))
              : TestPrograms.done(TestPrograms.builder(List.of(command.split(" ", -1)))));
    }
    return output.toString();
  }

  @Test
  @Order(1)
  void page_fromTopToBottom_keepsOneBootThroughAMigrationAndAKill() throws IOException {
    String port = Integer.toString(SparePorts.next());
    List<Block> blocks = page();
    StringBuilder all = new StringBuilder();
    for (int at = 0; at < blocks.size(); at++) {
      Block block = blocks.get(at);
      if (block.isFile()) {
        Files.writeString(
            fleet.work().resolve(block.argument()), block.text().replace("8080", port));
      } else if (block.language().equals("sh")
          && List.of("", "repeat").contains(block.argument())) {
        String expected =
            blocks.get(at + 1).language().equals("text") ? blocks.get(at + 1).text() : "";
        String output = run(block, port);
        for (long end = System.nanoTime() + LIMIT.toNanos();
            block.argument().equals("repeat")
                && !Tutorial.missing(expected, output).isEmpty()
                && System.nanoTime() < end; ) {
          output = run(block, port);
        }
        assertThat(Tutorial.missing(expected, output))
            .as("line %d: %s", block.line(), output)
            .isEmpty();
        all.append(output);
      }
    }

    List<MatchResult> counters = COUNTER.matcher(all).results().toList();
    assertThat(counters).extracting(it -> it.group(2)).containsOnly(counters.getFirst().group(2));
    assertThat(count(counters.getLast())).isGreaterThan(count(counters.getFirst()));
  }

  @Test
  @Order(2)
  void busyGuest_goesOnThroughEveryFault_andItsReplicaEqualsItsMemory() throws IOException {
    done("vm start " + spec("busy", "dirty=1", "replicas: 1\nepochsPerSecond: 4"));
    MatchResult counter = counters("busy").getLast();
    FleetNode target = nodeOf(awaitProtected("booted").at("/replicas/0"));
    assertThat(done("vm migrate busy --to " + target.name())).contains("it was paused for");
    counter = assertGoesOn("busy", counter);

    awaitProtected("migrated");
    done("vm pause busy");
    Waiting.awaitTrue("equal memory on both nodes", LIMIT, () -> GuestMemories.areEqual(MEMORY));
    done("vm resume busy");

    // The host is frozen under its running guest; the next copy may start only after that has
    // ended.
    JsonNode before = awaitProtected("migrated");
    FleetNode replica = nodeOf(before.at("/replicas/0"));
    ProcessHandle old = guests().getFirst();
    target.freeze();
    Waiting.awaitTrue(
        "another QEMU", LIMIT, () -> guests().stream().anyMatch(it -> !it.equals(old)));
    assertThat(guests()).doesNotContain(old);
    target.thaw();
    await(
        "a guest that is not paused",
        it ->
            it.path("detail").asText().startsWith("resumed")
                && it.path("state").asText().equals("running"));
    assertThat(nodeOf(awaitProtected("resumed from epoch").path("node")).name())
        .isEqualTo(replica.name());
    counter = assertGoesOn("busy", counter);
    fleet.heal();

    JsonNode lost = awaitProtected("").at("/replicas/0");
    nodeOf(lost).hold().kill();
    await(
        "another replica",
        it -> it.path("replicas").size() == 1 && !it.at("/replicas/0").equals(lost));
    fleet.heal();
    JsonNode next = awaitProtected("").at("/replicas/0");
    guests().getFirst().destroyForcibly();
    await(
        "a failover after QEMU's end",
        it -> it.path("node").equals(next) && it.path("state").asText().equals("running"));
    assertGoesOn("busy", counter);
  }

  @Test
  @Order(2)
  void failover_whenQemuCannotStartOnAReplica_triesTheNext() throws IOException {
    // The command may give up before a link that was too slow gets its next turn.
    var _ = fleet.verbs().run("vm", "start", spec("twice", "", "replicas: 2").toString());
    JsonNode before = await("two replicas", it -> it.path("replicas").size() == 2);
    MatchResult counter = counters("twice").getLast();
    String broken = "mycelium-vm-" + before.at("/replicas/0").asText().substring(0, 12);
    try (Stream<Path> folders = Files.list(MEMORY.resolve(broken))) {
      for (Path folder : folders.filter(Files::isDirectory).toList()) {
        Files.createDirectories(folder.resolve("kernel/in-the-way"));
      }
    }

    guests().getFirst().destroyForcibly();

    await(
        "the other replica",
        it ->
            it.path("node").equals(before.at("/replicas/1"))
                && it.path("detail").asText().contains("resumed"));

    assertGoesOn("twice", counter);
  }

  @Test
  @Order(3)
  void machine_keepsItsProcessThroughAnUpdate_andMigratesOffADrainedNode() throws IOException {
    done("vm start --on node-3 " + spec("kept", "", ""));
    MatchResult counter = counters("kept").getLast();
    List<ProcessHandle> before = guests();
    fleet
        .publisher()
        .release(fleet.publisher().signChanged("vm-manager", Bundled.newer("vm-manager", 1), "1h"));
    Waiting.awaitTrue(
        "a task of the new version",
        LIMIT,
        () ->
            fleet
                    .verbs()
                    .run(
                        "run",
                        "vm-manager",
                        "resume",
                        "name=kept",
                        "--on",
                        "node-3",
                        "--versions",
                        Bundled.newer("vm-manager", 1))
                    .code()
                == 0);

    String adopted = "adopted by version " + Bundled.newer("vm-manager", 1);
    await("the adoption", it -> it.path("detail").asText().startsWith(adopted));
    assertThat(guests()).hasSize(1).isEqualTo(before);

    done("node drain node-3 --move");
    JsonNode moved = await("a migration", it -> it.path("detail").asText().startsWith("migrated"));
    done("node resume node-3");
    assertThat(nodeOf(moved.path("node")).name()).isNotEqualTo("node-3");
    assertGoesOn("kept", counter);
  }

  @Test
  @Order(4)
  void badInput_isRefusedWithTheRemedy_andTheGuestGoesOn() throws IOException {
    assertThat(refused("vm start " + spec("both", "", "replicas: 1\ndisks: [{file: d}]")))
        .contains("replicas and a writable disk");
    assertThat(
            refused(
                "vm start "
                    + spec("lacking", "", "disks: [{file: ../../pom.xml, readOnly: true}]")))
        .contains("is not a file inside")
        .doesNotContain("Exception");
    assertThat(refused("vm start " + spec("unplaced", "", "disks: [{file: d}]"))).contains("--on");
    assertThat(refused("vm pause nobody")).contains("no machine named 'nobody'");

    Path slow = spec("slow", "", "maxTransferPerSecond: 1 MiB");
    done("vm start --on node-1 " + slow);
    MatchResult counter = counters("slow").getFirst();
    assertThat(refused("vm start " + slow)).contains("already runs");
    assertThat(refused("vm migrate slow --to node-2")).contains("stays where it is", "too slow");
    assertThat(refused("node drain node-1 --move")).contains("machine slow stays", "too slow");
    done("node resume node-1");
    done("vm console slow --send echo${IFS}$((6*7))typed");
    Waiting.awaitTrue(
        "the guest's answer", LIMIT, () -> done("vm console slow").contains("42typed"));
    assertThat(counters("slow").getLast().group(2)).isEqualTo(counter.group(2));
  }

  @Test
  @Order(5)
  void kubeVirt_objectFollowsTheSpecification_andItsStatusIsReported() throws Exception {
    try (KubernetesApi api = KubernetesApi.start(fleet.work().resolve("kubernetes"))) {
      Files.writeString(
          fleet.work().resolve("kubeconfig"),
          api.done("kubectl", "config", "view", "--minify", "--flatten"));
      List<Block> blocks = page();
      Path file =
          Files.writeString(
              fleet.work().resolve("cluster.yaml"), blocks.get(blocks.size() - 2).text());
      assertThat(refused("vm start " + file)).contains("secret set vm-manager kubeconfig");
      api.done(
          "kubectl",
          "apply",
          "-f",
          HOME.resolve("multi-jvm-tests/src/test/resources/kubevirt-definitions.yaml").toString());
      api.done("kubectl", "wait", "--for=condition=Established", "crd", "--all");

      assertThat(run(blocks.getLast(), "")).contains("machine db is pending");
      JsonNode instance = api.get("virtualmachine", "db").at("/spec/template/spec");
      assertThat(instance.at("/domain/memory/guest").asText()).isEqualTo("2048Mi");
      assertThat(instance.at("/volumes/1/persistentVolumeClaim/claimName").asText())
          .isEqualTo("db-data");
      assertThat(instance.at("/domain/devices/interfaces/0/ports/0/port").asInt()).isEqualTo(5432);

      api.done("kubectl", "delete", "virtualmachine", "db");
      Waiting.awaitTrue(
          "the object to return", LIMIT, () -> !api.get("virtualmachines").path("items").isEmpty());
      setStatus(api, "virtualmachine/db", "printableStatus", "Running");
      await("the status", it -> it.path("state").asText().equals("running"));
      assertThat(refused("vm pause db")).contains("check that KubeVirt is installed");

      CompletableFuture<String> migrated =
          CompletableFuture.supplyAsync(() -> done("vm migrate db --to worker-2"));
      JsonNode migration =
          Waiting.awaitPresent(
              "the migration",
              LIMIT,
              () ->
                  api.get("virtualmachineinstancemigrations")
                      .path("items")
                      .valueStream()
                      .findFirst());
      assertThat(migration.path("spec").toString()).contains("\"vmiName\":\"db\"", "worker-2");
      setStatus(
          api,
          "virtualmachineinstancemigration/" + migration.at("/metadata/name").asText(),
          "phase",
          "Succeeded");
      assertThat(migrated.get()).contains("is on worker-2");

      CompletableFuture<String> stopped = CompletableFuture.supplyAsync(() -> done("vm stop db"));
      Waiting.awaitTrue(
          "the order to halt",
          LIMIT,
          () -> api.get("virtualmachine", "db").at("/spec/runStrategy").asText().equals("Halted"));
      setStatus(api, "virtualmachine/db", "printableStatus", "Stopped");
      assertThat(stopped.get()).contains("is stopped");
      assertThat(api.get("virtualmachines").path("items")).isEmpty();
    }
  }

  private static void setStatus(KubernetesApi api, String object, String field, String value) {
    api.done(
        "kubectl",
        "patch",
        object,
        "--subresource=status",
        "--type=merge",
        "--patch={\"status\": {\"%s\": \"%s\"}}".formatted(field, value));
  }

  @Test
  @Order(6)
  void bothComponents_afterTheLastMachine_areUnloadedWithProof() throws IOException {
    done("vm start " + spec("last", "", "replicas: 1"));
    JsonNode machine = awaitProtected("booted");
    done("vm stop --force last");

    for (String component : List.of("vm-manager", "distributed-ram")) {
      for (FleetNode node : fleet.nodes()) {
        Waiting.awaitTrue(
            "the end of " + component + " on " + node,
            Waiting.LIMIT,
            () ->
                slotEvents(node, component).reversed().stream()
                    .limit(1)
                    .allMatch(type -> type.matches("component.slot-(unloaded|leaked|lost)")));
        assertThat(slotEvents(node, component))
            .as("%s on %s", component, node)
            .doesNotContain("component.slot-leaked");
      }
      for (JsonNode node : List.of(machine.path("node"), machine.at("/replicas/0"))) {
        assertThat(slotEvents(nodeOf(node), component)).endsWith("component.slot-unloaded");
      }
    }
    assertThat(MEMORY.resolve("mycelium-vm-" + machine.path("node").asText().substring(0, 12)))
        .doesNotExist();
    assertThat(MEMORY.resolve("mycelium-vm-" + machine.at("/replicas/0").asText().substring(0, 12)))
        .doesNotExist();
  }

  private List<String> slotEvents(FleetNode node, String component) {
    try (EventLog log = fleet.openLog()) {
      return log.ofInstance(node, component).stream()
          .map(LoggedEvent::type)
          .filter(type -> type.startsWith("component.slot-"))
          .toList();
    }
  }
}
