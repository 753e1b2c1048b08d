package io.mycelium.testbed.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetException;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.Tutorial.Block;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replicated volumes in a fleet of three nodes, beginning with the commands of their page. */
@Tag("storage")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class StorageEndToEnd {
  private static final Path HOME =
      Path.of(System.getProperty("mycelium.home", "..")).toAbsolutePath().normalize();
  private static final Path GUEST = HOME.resolve("build/test-guest");
  private static final Path SOCKETS =
      Path.of("/dev/shm", "mycelium-test-" + UUID.randomUUID().toString().substring(0, 8));
  private static final String SETTINGS = "mycelium.configuration.";
  private static final Duration LIMIT = Waiting.LIMIT;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withSetting(SETTINGS + "storage-management.socket-folder", "\"" + SOCKETS + "\"")
              .withSetting(SETTINGS + "vm-manager.volume-socket-folder", "\"" + SOCKETS + "\"")
              .withSetting(SETTINGS + "vm-manager.memory-folder", "\"" + SOCKETS + "\"")
              .withSetting(SETTINGS + "vm-manager.image-folders", "\"" + GUEST + "\"")
              .withSetting("mycelium.instance.idle-grace", "5s")
              .publishing("distributed-ram", "1h")
              .publishing("vm-manager", "1h")
              .publishing("storage-management", "1h"));

  private final Fleet fleet = FLEET.fleet();

  @AfterAll
  static void deleteSockets() {
    TestPrograms.done(TestPrograms.builder(List.of("rm", "-rf", SOCKETS.toString())));
  }

  private String done(String line) {
    return fleet.verbs().done(line.split(" ", -1));
  }

  private String refused(String line) {
    return fleet.verbs().refused(line.split(" ", -1));
  }

  private static List<Block> page() throws IOException {
    return Tutorial.read(HOME.resolve("components/storage-management/README.md")).blocks();
  }

  private Shell shell() throws IOException {
    Path work = Files.createDirectories(fleet.work().resolve("shell"));
    Shell.program(
        work.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA=%s exec %s \"$@\""
            .formatted(fleet.directory(), Internals.launcher(fleet.verbs())));
    return new Shell(work, work, work);
  }

  private static String run(Shell shell, Block block) throws Exception {
    Shell.Ended ended = shell.run(block.text());
    assertThat(ended.code()).as(ended.output()).isZero();
    return ended.output();
  }

  private static Path socket(FleetNode node) {
    return SOCKETS.resolve("mycelium-storage-" + node.id().substring(0, 12), "nbd");
  }

  /** The volume, once a node reports it as the condition asks. */
  private JsonNode await(FleetNode viewer, String name, Predicate<JsonNode> condition) {
    try {
      return Waiting.awaitPresent(
          "volume " + name,
          LIMIT,
          () ->
              viewer
                  .api()
                  .get("/components/storage-management/volumes")
                  .body()
                  .path("items")
                  .valueStream()
                  .filter(it -> it.path("name").asText().equals(name) && condition.test(it))
                  .findFirst());
    } catch (FleetException e) {
      throw new FleetException(e.getMessage() + "\n" + done("volume list -o yaml"), e);
    }
  }

  private JsonNode awaitHealthy(FleetNode viewer, String name) {
    return await(viewer, name, it -> it.path("state").asText().equals("healthy"));
  }

  private void awaitResidents() {
    for (FleetNode node : fleet.nodes()) {
      Waiting.awaitTrue("the NBD socket of " + node, LIMIT, () -> isListening(socket(node)));
    }
  }

  private static boolean isListening(Path socket) {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      return channel.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(fleet.directory())) {
      return files.filter(it -> it.toString().endsWith(".raw")).toList();
    }
  }

  private byte[] content(FleetNode node, String name) throws IOException {
    Path copy = fleet.work().resolve(name + ".img");
    String address = "nbd+unix:///%s?socket=%s".formatted(name, socket(node));
    TestPrograms.done(
        TestPrograms.builder(
            List.of("qemu-img", "convert", "-f", "raw", address, copy.toString())));
    await(node, name, it -> it.path("user").asText().isEmpty());
    return Files.readAllBytes(copy);
  }

  @Test
  @Order(1)
  void page_fromTopToBottom_leavesNoFile() throws Exception {
    for (FleetNode node : fleet.nodes()) {
      Waiting.awaitTrue(
          node + " to know the release",
          LIMIT,
          () ->
              node.api()
                  .get("/v1/components/storage-management")
                  .body()
                  .at("/facts/latest")
                  .isTextual());
    }
    Shell shell = shell();
    List<Block> blocks = page();
    for (int at = 0; at < blocks.size(); at++) {
      Block block = blocks.get(at);
      if (block.language().equals("sh") && List.of("", "repeat").contains(block.argument())) {
        String expected = blocks.get(at + 1).text();
        String output = run(shell, block);
        for (long end = System.nanoTime() + LIMIT.toNanos();
            block.argument().equals("repeat")
                && !Tutorial.missing(expected, output).isEmpty()
                && System.nanoTime() < end; ) {
          output = run(shell, block);
        }
        assertThat(Tutorial.missing(expected, output)).as(output).isEmpty();
      }
    }
    assertThat(files()).isEmpty();
  }

  @Test
  @Order(2)
  void writes_whileEachSideIsKilledOrFrozen_areAllReadBack() throws Exception {
    awaitResidents();
    done("volume create log --size 64MiB --replicas 2 --on node-1");
    FleetNode first = fleet.node("node-1");
    FleetNode second = fleet.nodeOfId(awaitHealthy(first, "log").at("/nodes/1").asText());
    FleetNode client = fleet.others(first, second).getFirst();
    AtomicInteger acknowledged = new AtomicInteger();
    CountDownLatch stop = new CountDownLatch(1);
    try (VolumeWriter writer = new VolumeWriter(socket(client), "log", 120)) {
      FutureTask<Integer> writing =
          new FutureTask<>(
              () -> {
                while (!stop.await(50, TimeUnit.MILLISECONDS)) {
                  writer.write(acknowledged.get());
                  acknowledged.incrementAndGet();
                }
                return acknowledged.get();
              });
      new Thread(writing).start();
      Runnable awaitWrites =
          () -> {
            int wanted = acknowledged.get() + 20;
            Waiting.awaitTrue(
                "writes", LIMIT, () -> acknowledged.get() > wanted || writing.isDone());
            if (writing.isDone()) {
              throw new FleetException("the writer has failed", writing.exceptionNow());
            }
          };
      awaitWrites.run();
      assertThat(refused("volume delete log"))
          .contains("in use by an NBD client on " + client.name());
      assertThat(refused("volume expand log --size 1GiB")).contains("in use");
      List<Runnable> faults =
          List.of(() -> second.hold().kill(), () -> first.hold().kill(), second::freeze);
      for (Runnable fault : faults) {
        fault.run();
        awaitWrites.run();
        await(client, "log", it -> it.path("nodes").size() == 1);
        fleet.heal();
        awaitHealthy(client, "log");
      }
      stop.countDown();
      assertThat(writing.get()).isGreaterThan(80);
    }

    byte[] expected = new byte[64 << 20];
    for (int block = 0; block < acknowledged.get(); block++) {
      int start = block * VolumeWriter.BLOCK_BYTES;
      Arrays.fill(expected, start, start + VolumeWriter.BLOCK_BYTES, VolumeWriter.patternOf(block));
    }
    assertThat(Arrays.mismatch(content(client, "log"), expected)).isEqualTo(-1);
    assertThat(files()).hasSize(2);
    for (Path file : files()) {
      assertThat(Arrays.mismatch(Files.readAllBytes(file), expected))
          .as("the first byte of the label")
          .isEqualTo(expected.length);
    }
    done("volume delete log");
  }

  @Test
  @Order(3)
  void laterStartOfAUser_shutsOutTheEarlierOne_andOthers() throws IOException {
    awaitResidents();
    done("volume create one --size 1MiB --on node-1");
    try (VolumeWriter old = new VolumeWriter(socket(fleet.node("node-2")), "one/1/app", 1)) {
      old.write(0);
      try (VolumeWriter next = new VolumeWriter(socket(fleet.node("node-3")), "one/2/app", 1)) {
        next.write(1);
        assertThat(old.tryWrite(2)).isFalse();
        String address = "nbd+unix:///one?socket=" + socket(fleet.node("node-1"));
        assertThat(
                TestPrograms.run(TestPrograms.builder(List.of("qemu-img", "info", address)))
                    .output())
            .contains("volume one is in use by app");
        next.write(3);
      }
    }
    byte[] content = content(fleet.node("node-1"), "one");
    assertThat(Stream.of(0, 1, 2, 3).map(it -> (int) content[it * VolumeWriter.BLOCK_BYTES]))
        .containsExactly(1, 2, 0, 4);
    assertThat(done("volume release one")).contains("is free");
    done("volume delete one");
    assertThat(refused("volume delete one")).contains("there is no volume 'one'");
    assertThat(refused("volume create x --size 1MiB --replicas 4")).contains("4 replicas need");
    assertThat(refused("volume create x --size 1TiB"))
        .contains("has room for")
        .doesNotContain("Exception");
  }

  private static void damage(Path file, long offset) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[] {7}), offset);
    }
  }

  private void awaitProblem(String text) {
    Waiting.awaitTrue(text, LIMIT, () -> done("get problems -o json").contains(text));
  }

  @Test
  @Order(3)
  void damage_isRepairedOrRefused_andListedAsAProblem() throws IOException {
    done("volume create worn --size 2MiB --replicas 2 --on node-1");
    // A block of zeroes would be repaired even from a new, empty copy.
    String address = "nbd+unix:///worn?socket=" + socket(fleet.node("node-1"));
    TestPrograms.done(
        TestPrograms.builder(List.of("qemu-io", "-f", "raw", "-c", "write -P 1 0 1M", address)));
    await(fleet.node("node-1"), "worn", it -> it.path("user").asText().isEmpty());
    damage(files().getFirst(), 0);
    assertThat(done("volume verify worn")).contains("are equal; 1 damaged blocks or checksums");
    awaitProblem("were repaired");

    for (Path file : files()) {
      damage(file, 4096);
    }
    assertThat(refused("volume verify worn")).contains("the first at byte 4096", "--accept-damage");
    awaitProblem("have no good copy");
    assertThat(done("volume list")).contains("degraded");
    assertThat(done("volume recover worn --from node-1")).contains("degraded");
    assertThat(done("volume recover worn --from node-1 --accept-damage")).contains("healthy");
    done("volume replicate worn --replicas 1");
    assertThat(done("volume verify worn")).contains("matches its checksums");
    done("volume delete worn");
  }

  private void awaitConsole(String command, String answer) {
    Waiting.awaitTrue(
        "the guest's counter",
        LIMIT,
        () -> fleet.verbs().run("vm", "console", "db").output().contains("count "));
    fleet.verbs().done("vm", "console", "db", "--send", command);
    Waiting.awaitTrue(answer, LIMIT, () -> done("vm console db").contains(answer));
  }

  private void writeInGuest(String word, int sector) {
    awaitConsole(
        "echo %s | dd of=/dev/vda seek=%d conv=fsync && echo %s$((6*7))"
            .formatted(word, sector, word),
        word + "42");
  }

  @Test
  @Order(4)
  void machineOnAVolume_migrates_andBootsFromItWhenItsHostDies() throws Exception {
    TestPrograms.done(
        TestPrograms.builder(
            List.of(HOME.resolve("scripts/build-test-guest").toString(), GUEST.toString())));
    awaitResidents();
    Shell shell = shell();
    Block spec = page().stream().filter(Block::isFile).findFirst().orElseThrow();
    Path file = shell.folder().resolve(spec.argument());
    Files.writeString(file, spec.text() + "\naccelerator: tcg\n");
    Files.createSymbolicLink(shell.folder().resolve("images"), GUEST);
    assertThat(refused("vm start " + file)).contains("there is no volume 'db-disk'");
    run(
        shell,
        page().stream().filter(it -> it.argument().equals("machine")).findFirst().orElseThrow());
    writeInGuest("before", 0);
    done("vm migrate db --to node-3");
    writeInGuest("between", 1);
    done("vm migrate db --to node-2");
    writeInGuest("after", 2);
    assertThat(refused("volume delete db-disk")).contains("in use by vm.db.");

    // The node has the guest and the volume's primary.
    FleetNode host = fleet.node("node-2").hold().kill();
    Waiting.awaitPresent(
        "the reboot",
        LIMIT,
        () ->
            Optional.of(fleet.verbs().run("vm", "list").output())
                .filter(it -> it.contains("rebooted")));
    awaitConsole("head -c 1536 /dev/vda | tr -dc a-z", "beforebetweenafter");
    done("vm stop db --force");
    await(fleet.others(host).getFirst(), "db-disk", it -> it.path("user").asText().isEmpty());
    done("volume delete db-disk");
  }

  @Test
  @Order(5)
  void component_withoutItsResident_isUnloadedWithProof_andLeavesNothing() throws IOException {
    awaitResidents();
    done("volume create last --size 1MiB --replicas 3");
    assertThat(content(fleet.node("node-3"), "last")).containsOnly(0);
    done("volume delete last");
    done("resident remove storage");
    for (FleetNode node : fleet.nodes()) {
      Waiting.awaitTrue(
          "the unload on " + node,
          LIMIT,
          () -> lastSlotEvent(node).matches(".*-(unloaded|leaked)"));
      assertThat(lastSlotEvent(node)).isEqualTo("component.slot-unloaded");
      assertThat(socket(node).getParent()).isEmptyDirectory();
    }
    assertThat(files()).isEmpty();
    assertThat(TestProcesses.of(SOCKETS)).isEmpty();
  }

  private String lastSlotEvent(FleetNode node) {
    try (EventLog log = fleet.openLog()) {
      return log.ofInstance(node, "storage-management").stream()
          .map(LoggedEvent::type)
          .filter(type -> type.startsWith("component.slot-"))
          .toList()
          .getLast();
    }
  }
}
