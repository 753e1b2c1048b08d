package io.mycelium.storage;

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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("storage")
class ReplicatedFileTest {
  private static final NodeId FIRST = new NodeId("1".repeat(64));
  private static final NodeId SECOND = new NodeId("2".repeat(64));

  @RegisterExtension
  final ComponentHarness node =
      ComponentHarness.of("io.mycelium.storage.AttachingComponent")
          .withDataQuota(64 << 20)
          .withSetting("daemon-memory-mib", "256")
          .withSetting("replace-after", "1s");

  private static HarnessTask serve(HarnessSlot slot) {
    HarnessTask task = slot.submit("serve", "");
    task.awaitProgress(0);
    return task;
  }

  @Test
  void attachedFile_outlivesThePrimary_whoseCopyIsReplaced(@TempDir Path sockets)
      throws IOException {
    node.settings().set("socket-folder", sockets.toString());
    HarnessSlot first = node.loadOn(FIRST);
    HarnessSlot second = node.loadOn(SECOND);
    HarnessTask firstServes = serve(first);
    HarnessTask secondServes = serve(second);
    assertThat(first.run("create", "{\"name\":\"data\",\"size\":\"4MiB\",\"replicas\":2}"))
        .contains("healthy");
    HarnessTask hereServes = serve(node.slot());

    Path file = Path.of(node.run("attach", "{\"user\":\"a\"}"));
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      assertThat(node.run("attach", "{\"user\":\"a\"}")).isEqualTo(file.toString());
      assertThat(second.submit("attach", "{\"user\":\"b\"}").failure()).contains("in use by a");
      channel.write(ByteBuffer.wrap(new byte[] {1}), 0);
      firstServes.cancel();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !node.run("list", "").contains(FIRST.value()));
      channel.write(ByteBuffer.wrap(new byte[] {2}), 1);
      channel.force(true);
      await().atMost(Duration.ofMinutes(1)).until(() -> node.run("list", "").contains("healthy"));
      secondServes.cancel();
      await().atMost(Duration.ofMinutes(1)).until(() -> node.run("list", "").contains("degraded"));
    } finally {
      node.run("detach", "{\"user\":\"a\"}");
    }
    assertThat(file).doesNotExist();

    try {
      assertThat(Files.readAllBytes(Path.of(node.run("attach", "{\"user\":\"b\"}"))))
          .startsWith(1, 2, 0)
          .hasSize(4 << 20);
    } finally {
      node.run("detach", "{\"user\":\"b\"}");
    }
    hereServes.cancel();
    var _ = hereServes.outcome();
  }
}
