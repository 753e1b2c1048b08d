package io.mycelium.storage.replication;

import io.mycelium.api.Members.Member;
import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Streams to the nodes that serve volumes. Each begins with a request and its answer. */
record Peers(Storage storage) {
  /** Answers with the node's free bytes, and on request with its report for {@link Health}. */
  static final String ROOM = "room-1";

  /** Continues as the NBD session of a primary with a copy. */
  static final String COPY = "copy-1";

  /** Continues with questions for the digests of a copy. */
  static final String DIGESTS = "digests-1";

  /** Continues as the NBD session of a client with the primary. */
  static final String CLIENT = "client-1";

  /** Continues with the blocks of a snapshot. */
  static final String SNAPSHOT = "snapshot-1";

  /** An idle session is normal; it is closed when its node leaves or a request goes unanswered. */
  static final Duration NO_TIMEOUT = Duration.ofDays(3650);

  static final Duration ROOM_TIMEOUT = Duration.ofSeconds(10);

  static Map<String, Object> naming(VolumeRecord volume) {
    return Map.of("name", volume.name(), "id", volume.id(), "epoch", volume.copies().epoch());
  }

  /** The generation of a copy in a request or an answer. Replication is not safe without it. */
  static long generation(NodeId node, Fields frame) {
    if (!frame.has("generation")) {
      throw Wire.unavailable(
          "node %s runs a storage-management that keeps no labels on its copies; update it there"
              .formatted(node));
    }
    return frame.number("generation");
  }

  /** Opens a stream and sends its request; the caller reads the answer. */
  ByteChannel open(NodeId node, String kind, Map<String, ?> request, Duration timeout)
      throws IOException {
    if (!storage.isUp(node)) {
      throw new IOException("its node is down");
    }
    ByteChannel stream = storage.context().messaging().open(node, kind, timeout);
    Wire.send(stream, request);
    return stream;
  }

  /** Another node with room for a copy, if possible not drained, and in another zone. */
  Optional<NodeId> withRoom(String volume, long sizeBytes, List<NodeId> taken) {
    List<Member> members = storage.context().members().all();
    List<String> drained = storage.drained().load();
    List<String> zones =
        members.stream().filter(it -> taken.contains(it.node())).map(Member::zone).toList();
    return members.stream()
        .filter(it -> !taken.contains(it.node()))
        .sorted(
            Comparator.comparing((Member it) -> drained.contains(it.node().value()))
                .thenComparing(it -> zones.contains(it.zone()))
                .thenComparingInt(it -> it.node().hashCode() * (2 * volume.hashCode() + 1)))
        .map(Member::node)
        .filter(node -> freeBytes(node) >= sizeBytes)
        .findFirst();
  }

  /** Negative if the node does not serve volumes. */
  long freeBytes(NodeId node) {
    if (node.equals(storage.self())) {
      return Sockets.of(storage.context()).hasGateway() ? storage.files().freeBytes() : -1;
    }
    try (ByteChannel stream = open(node, ROOM, Map.of(), ROOM_TIMEOUT)) {
      return Wire.receive(stream).number("bytes");
    } catch (IOException | VolumeException e) {
      return -1;
    }
  }
}
