package io.mycelium.actors.agent.file;

import io.mycelium.actors.agent.file.FileEndpoint.Command;
import io.mycelium.actors.agent.file.FileEndpoint.Reply;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileStoreException.Reason;
import io.mycelium.distribution.file.StoredFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * The checks for files that take longer to hash or send than a request may last, as all above 10
 * GiB do. Thread-safe; all methods block.
 */
public final class HugeFiles {
  /** Begins the reason of a node that lists a file's chunks; other nodes recognize it by this. */
  static final String VERIFYING = "a node is verifying its copy";

  private static final Duration PROGRESS_EVERY = Duration.ofMillis(200);

  private final FilePeers peers;
  private final FileJobs hashing = new FileJobs();
  private final Map<StoredFile, Long> hashedBytes = new ConcurrentHashMap<>();

  HugeFiles(FilePeers peers) {
    this.peers = peers;
  }

  /**
   * Refuses a new file for which this node or all others lack the room. It passes if a node has a
   * file of this size, which may be the same, or does not answer.
   */
  public void requireRoom(long sizeBytes) {
    Reply own = room(sizeBytes);
    boolean fitsHere = own instanceof Reply.Room;
    if (mayHold(own)) {
      return;
    }
    List<String> refusals = new ArrayList<>();
    for (NodeId node : peers.nodes().get().others()) {
      Reply other =
          FilePeers.await(
              peers
                  .line()
                  .ask(node, to -> new Command.AskRoom(sizeBytes, to), FilePeers.ANSWER_LIMIT));
      if (mayHold(other) || (fitsHere && other instanceof Reply.Room)) {
        return;
      }
      if (other instanceof Reply.Failed full) {
        refusals.add(
            peers.names().get().getOrDefault(node, node.shortForm()) + ": " + full.reason());
      }
    }
    if (own instanceof Reply.Failed full) {
      throw new FileStoreException(Reason.NO_ROOM, full.reason());
    }
    if (!refusals.isEmpty()) {
      throw new FileStoreException(
          Reason.NO_ROOM, "no member can take the second copy; " + refusals.getFirst());
    }
  }

  private static boolean mayHold(Reply reply) {
    return reply instanceof Reply.Failed failed
        ? !failed.full()
        : reply.equals(new Reply.Room(true));
  }

  /** This node's answer to {@link Command.AskRoom}. */
  Reply room(long sizeBytes) {
    if (peers.folder().quota().holdsHuge(sizeBytes)) {
      return new Reply.Room(true);
    }
    try {
      peers.folder().reserve(1, sizeBytes, 0).close();
      return new Reply.Room(false);
    } catch (FileStoreException e) {
      return Reply.Failed.of(e);
    }
  }

  /** Verifies this node's copy unless that was just done, in one pass for all who wait. */
  void awaitVerified(StoredFile file, Progress progress) {
    Future<Void> job = start(file, seen -> peers.folder().open(file.digest(), seen));
    while (!FileJobs.await(job, PROGRESS_EVERY)) {
      progress.verified(hashedBytes.getOrDefault(file, 0L), file.sizeBytes());
    }
  }

  /** Starts to verify this node's copy, which deletes a damaged one or mends its list of chunks. */
  Future<Void> verifySoon(StoredFile file) {
    return start(file, seen -> peers.folder().verify(file.digest(), false, seen));
  }

  /** Builds a list of chunks that a copy lacks; fails with the progress while that goes on. */
  byte[] buildChunks(StoredFile file, boolean digests) {
    if (FileJobs.await(
        start(file, seen -> peers.folder().verify(file.digest(), digests, seen)),
        FileFetcher.TAKE_WAIT)) {
      return peers.folder().chunks(file, digests);
    }
    throw new FileStoreException(
        Reason.UNAVAILABLE,
        "%s, and has read %d of %d MiB"
            .formatted(
                VERIFYING, hashedBytes.getOrDefault(file, 0L) >> 20, file.sizeBytes() >> 20));
  }

  private Future<Void> start(StoredFile file, Consumer<Progress> pass) {
    return hashing.start(
        file,
        () -> {
          try {
            pass.accept((done, _) -> hashedBytes.put(file, done));
          } finally {
            hashedBytes.remove(file);
          }
        });
  }
}
