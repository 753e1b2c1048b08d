package io.mycelium.testbed.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Uploads files to a real fleet, and reads them after the loss of a node. */
@Tag("programs")
final class StoredFilesEndToEnd {
  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet().withNodes(3).withSetting("mycelium.files.heal-after", "1s"));

  private final Fleet fleet = FLEET.fleet();

  private static List<String> holders(FleetNode asked, String digest) {
    return asked
        .api()
        .get("/v1/files/" + digest)
        .body()
        .at("/facts/nodes")
        .valueStream()
        .map(JsonNode::asText)
        .toList();
  }

  @Test
  void upload_isOnTwoNodes_andOutlastsOneOfThem() throws IOException {
    FleetNode first = fleet.nodes().getFirst();
    List<FleetNode> others = fleet.others(first);
    Map<String, byte[]> files = new HashMap<>();
    for (int size : List.of(100, (5 << 20) + 3)) {
      byte[] content = new byte[size];
      new SplittableRandom(size).nextBytes(content);
      String digest = Digest.of(content).hex();
      Path file = Files.write(fleet.work().resolve("input"), content);

      assertThat(transfers(first).upload(file, FileTransfers.Listener.NONE).digest())
          .isEqualTo(digest);
      assertThat(holders(first, digest)).hasSize(2).contains(first.id());
      files.put(digest, content);
      for (FleetNode node : others) {
        Path target = fleet.work().resolve(node.name() + size);
        Files.write(
            target.resolveSibling("." + digest + ".part"), Arrays.copyOf(content, size / 2));
        transfers(node).download(digest, target, FileTransfers.Listener.NONE);
        assertThat(target).hasBinaryContent(content);
      }
    }

    first.hold().kill();

    for (String digest : files.keySet()) {
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(
              () ->
                  assertThat(holders(others.getFirst(), digest))
                      .containsExactlyInAnyOrderElementsOf(
                          others.stream().map(FleetNode::id).toList()));
    }
    first.release().awaitReady();
  }

  @Test
  void upload_beyondTheQuota_isRefusedBeforeTheFileIsRead() throws IOException {
    Path file = fleet.work().resolve("huge");
    FileTransfers transfers = transfers(fleet.nodes().getFirst());
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength(FileTransfers.MAX_BYTES);

      assertThatThrownBy(() -> transfers.upload(file, (step, _, _) -> fail("began " + step)))
          .hasMessageContainingAll("1099511627776 bytes", "mycelium config set files.max-bytes");
    } finally {
      Files.delete(file);
    }
  }

  private FileTransfers transfers(FleetNode node) {
    return new FileTransfers(new ApiClient(Internals.base(node.api()), Internals.token(fleet)));
  }
}
