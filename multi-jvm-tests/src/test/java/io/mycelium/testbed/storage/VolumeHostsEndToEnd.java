package io.mycelium.testbed.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.Fault;
import io.mycelium.testbed.FleetException;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Host;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostFleetExtension;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A writer whose blocks are each flushed, on a volume whose two hosts fail in turn. */
@Tag("storage-hosts")
final class VolumeHostsEndToEnd {
  private static final String COMPONENT = "storage-management";
  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final Path SOCKETS =
      Path.of("/dev/shm", "mycelium-test-" + UUID.randomUUID().toString().substring(0, 8));

  @RegisterExtension
  static final HostFleetExtension FLEET =
      HostFleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(3)
              .withSetting(
                  "mycelium.configuration.%s.socket-folder".formatted(COMPONENT),
                  "\"" + SOCKETS + "\"")
              .publishing(COMPONENT, "1h"));

  private final HostFleet fleet = FLEET.fleet();
  private final AtomicInteger flushed = new AtomicInteger();
  private final CountDownLatch stop = new CountDownLatch(1);
  private final FutureTask<Integer> writing = new FutureTask<>(this::write);
  private HostNode client = fleet.nodes().getFirst();

  @AfterAll
  static void deleteSockets() {
    TestPrograms.done(TestPrograms.builder(List.of("rm", "-rf", SOCKETS.toString())));
  }

  @Test
  void flushedBlocks_afterEachFault_areInBothCopies() throws Exception {
    fleet.verbs().done("volume", "create", "log", "--size", "128MiB", "--replicas", "2");
    HostNode first = holder(0);
    HostNode second = holder(1);
    client = fleet.others(first, second).getFirst();
    new Thread(writing).start();
    try {
      awaitWrites("at first", 20);
      try (Fault _ = second.host().fillDisk()) {
        await(it -> it.path("detail").asText().contains("disk is full"));
        awaitWrites("while a rebuild meets a full disk", 150);
        await(it -> it.path("state").asText().equals("degraded"));
      }
      update();
      try (Fault _ = holder(0).host().powerOff()) {
        awaitWrites("while the primary has no power", 20);
      }
      fleet.heal();
      HostNode cutOff = holder(0);
      List<Host> rest = fleet.others(cutOff).stream().map(HostNode::host).toList();
      try (Fault _ = fleet.network().partition(List.of(cutOff.host()), rest)) {
        awaitWrites("while the primary is cut off", 20);
      }
      fleet.heal();
      var _ = holder(0);
      fleet.nodes().stream().map(node -> node.host().powerOff()).toList().forEach(Fault::undo);
      fleet.heal();
      awaitWrites("after all hosts have lost power", 20);
    } finally {
      stop.countDown();
    }
    assertEveryBlock(writing.get());
  }

  private void update() {
    var _ = holder(0);
    fleet.publisher().release(fleet.publisher().signChanged(COMPONENT, "0.99.0", "1h"));
    Waiting.awaitTrue(
        "the update",
        LIMIT,
        () -> {
          String resident = client.api().get("/v1/residents/storage").body().toString();
          return resident.split("0\\.99\\.0", -1).length > 3
              && !resident.matches(".*(updating|starting).*");
        });
    awaitWrites("after the update", 20);
  }

  private int write() throws Exception {
    try (VolumeWriter writer = new VolumeWriter(socket(), "log", (int) LIMIT.toSeconds())) {
      while (!stop.await(50, TimeUnit.MILLISECONDS)) {
        writer.write(flushed.get());
        flushed.incrementAndGet();
      }
    }
    return flushed.get();
  }

  private Path socket() {
    return SOCKETS.resolve("mycelium-storage-" + client.id().substring(0, 12), "nbd");
  }

  private void awaitWrites(String when, int count) {
    int wanted = flushed.get() + count;
    Waiting.awaitTrue("writes " + when, LIMIT, () -> flushed.get() > wanted || writing.isDone());
    if (writing.isDone()) {
      throw new FleetException("the writer has failed " + when, writing.exceptionNow());
    }
    System.out.printf("%d blocks are flushed %s%n", flushed.get(), when);
  }

  /** A node with a copy, once the volume is healthy; the primary is the first. */
  private HostNode holder(int index) {
    JsonNode volume = await(it -> it.path("state").asText().equals("healthy"));
    return fleet.nodeOfId(volume.path("nodes").path(index).asText());
  }

  private JsonNode await(Predicate<JsonNode> condition) {
    try {
      return Waiting.awaitPresent(
          "a state of the volume",
          LIMIT,
          () ->
              client
                  .api()
                  .get("/components/%s/volumes".formatted(COMPONENT))
                  .body()
                  .path("items")
                  .valueStream()
                  .filter(condition)
                  .findFirst());
    } catch (FleetException e) {
      throw new FleetException(fleet.verbs().done("volume", "list", "-o", "yaml"), e);
    }
  }

  private void assertEveryBlock(int count) throws Exception {
    var _ = holder(0);
    assertThat(fleet.verbs().done("volume", "verify", "log")).contains("the 2 copies");
    assertThat(await(_ -> true).path("detail").asText()).doesNotContain("set aside");
    Path image = fleet.work().resolve("log.img");
    String address = "nbd+unix:///log?socket=" + socket();
    TestPrograms.done(
        TestPrograms.builder(
            List.of("qemu-img", "convert", "-f", "raw", address, image.toString())));
    byte[] expected = new byte[128 << 20];
    for (int block = 0; block < count; block++) {
      int start = block * VolumeWriter.BLOCK_BYTES;
      Arrays.fill(expected, start, start + VolumeWriter.BLOCK_BYTES, VolumeWriter.patternOf(block));
    }
    assertThat(Arrays.mismatch(Files.readAllBytes(image), expected)).isEqualTo(-1);
  }
}
