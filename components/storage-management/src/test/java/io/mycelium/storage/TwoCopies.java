package io.mycelium.storage;

import static io.mycelium.storage.volume.VolumeException.FIELDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.NodeId;
import io.mycelium.kit.harness.ComponentHarness;
import io.mycelium.kit.harness.HarnessSlot;
import io.mycelium.kit.harness.HarnessTask;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A volume {@code data} of ones, with its primary on A and a second copy on B. */
abstract class TwoCopies {
  static final NodeId A = new NodeId("1".repeat(64));
  static final NodeId B = new NodeId("2".repeat(64));
  static final NodeId C = new NodeId("3".repeat(64));
  static final int SIZE = 2 << 20;

  @RegisterExtension
  final ComponentHarness fleet =
      ComponentHarness.of("io.mycelium.storage.AttachingComponent")
          .withDataQuota(256 << 20)
          .withSetting("daemon-memory-mib", "256");

  private final Map<NodeId, HarnessSlot> slots = new HashMap<>();
  private final Map<NodeId, HarnessTask> residents = new HashMap<>();

  @BeforeEach
  void create(@TempDir Path sockets) throws Exception {
    fleet.settings().set("socket-folder", sockets.toString());
    start(A, B);
    assertThat(run(A, "create", "{'name':'data','size':'2MiB','replicas':2}")).contains("healthy");
    assertThat(io(A, "write -P 1 0 2M")).isTrue();
  }

  @AfterEach
  void stopAll() {
    stop(residents.keySet().toArray(NodeId[]::new));
  }

  HarnessSlot slot(NodeId node) {
    return slots.computeIfAbsent(node, fleet::loadOn);
  }

  void start(NodeId... nodes) {
    for (NodeId node : nodes) {
      HarnessTask resident = slot(node).submit("serve", "");
      residents.put(node, resident);
      resident.awaitProgress(0);
    }
  }

  void stop(NodeId... nodes) {
    List<HarnessTask> stopped =
        Stream.of(nodes).flatMap(it -> Stream.ofNullable(residents.remove(it))).toList();
    stopped.forEach(HarnessTask::cancel);
    stopped.forEach(HarnessTask::outcome);
  }

  String run(NodeId node, String operation, String input) {
    return slot(node).run(operation, input.replace('\'', '"'));
  }

  void awaitList(String... parts) {
    await()
        .atMost(Duration.ofSeconds(40))
        .untilAsserted(() -> assertThat(run(A, "list", "")).contains(parts));
  }

  ProcessBuilder client(NodeId node, String... options) {
    String uri = FIELDS.read(run(node, "address", "{'name':'data'}").getBytes(UTF_8)).text("uri");
    Stream<String> command =
        Stream.of(List.of("qemu-io", "-f", "raw"), List.of(options), List.of(uri))
            .flatMap(List::stream);
    return new ProcessBuilder(command.toList()).redirectErrorStream(true);
  }

  /** Whether a command of qemu-io succeeds; returns when its claim has ended. */
  boolean io(NodeId node, String command) throws Exception {
    boolean succeeded = client(node, "-c", command).start().waitFor() == 0;
    awaitList("\"user\":\"\"");
    return succeeded;
  }

  List<Path> files(NodeId node, String ending) throws IOException {
    try (Stream<Path> files = Files.list(Path.of(run(node, "folder", "")))) {
      return files.filter(it -> it.toString().endsWith(ending)).toList();
    }
  }

  Path file(NodeId node) throws IOException {
    return files(node, ".raw").getFirst();
  }

  static void assertHolds(Path file, int value) throws IOException {
    byte[] expected = new byte[SIZE];
    Arrays.fill(expected, (byte) value);
    assertThat(Arrays.mismatch(Files.readAllBytes(file), 0, SIZE, expected, 0, SIZE)).isEqualTo(-1);
  }

  /** Changes bytes of a file behind the component's back. */
  static void overwrite(Path file, long offset, int length, int value) throws IOException {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      channel.write(ByteBuffer.wrap(bytes), offset);
    }
  }

  /** Serves a node from another slot from now on. */
  void use(NodeId node, HarnessSlot slot) {
    slots.put(node, slot);
    start(node);
  }
}
