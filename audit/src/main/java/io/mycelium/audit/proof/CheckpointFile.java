package io.mycelium.audit.proof;

import io.mycelium.audit.saved.Thinning;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The checkpoints that a node keeps outside of the store: its first, its latest and some in
 * between.
 *
 * @param restored when the fleet was restored from a backup; the epoch for never
 * @param namesLength the valid length of the node's {@link EventNames}
 * @param kept the checkpoints, the oldest first
 */
public record CheckpointFile(Instant restored, long namesLength, List<Signed> kept) {
  static final CheckpointFile EMPTY = new CheckpointFile(Instant.EPOCH, 0, List.of());

  private static final String NAME = "checkpoints";
  private static final int FORMAT = 1;
  private static final int FIELDS = 4;

  /** A checkpoint and its signed form. */
  public record Signed(Checkpoint checkpoint, byte[] bytes) {}

  /** Copies the list. */
  public CheckpointFile {
    kept = List.copyOf(kept);
  }

  /** Records in the directory of a restored node that its checkpoints start anew. */
  public static void recordRestore(Path node, Instant time) throws IOException {
    new CheckpointFile(time, 0, List.of()).write(node);
  }

  /** When a node's journal was last restored; the epoch for never, or if its file is damaged. */
  public static Instant restoreOf(Path node) {
    try {
      return read(node).restored();
    } catch (IOException e) {
      // The node raises an alarm for the file.
      return Instant.EPOCH;
    }
  }

  /** The files in which a node keeps its checkpoints. */
  public static List<Path> filesOf(Path node) {
    return List.of(node.resolve(NAME), node.resolve(EventNames.NAME));
  }

  /** The checkpoints in a node's directory; a damaged file is reported as an alarm. */
  public static NodeCheckpoints shown(Path node, NodeKey key) {
    try {
      return read(node).shown(key, "");
    } catch (IOException e) {
      return EMPTY.shown(key, String.valueOf(e.getMessage()));
    }
  }

  NodeCheckpoints shown(NodeKey key, String alarm) {
    return new NodeCheckpoints(key.certificate(), alarm, signed());
  }

  static CheckpointFile read(Path node) throws IOException {
    Path file = node.resolve(NAME);
    if (Files.notExists(file)) {
      return EMPTY;
    }
    try (var bytes = Files.newInputStream(file)) {
      CborReader in =
          new CborReader(
              bytes.readNBytes(NodeCheckpoints.MAX_BYTES + 1), NodeCheckpoints.MAX_BYTES);
      var _ = in.array(FIELDS);
      in.literal(FORMAT);
      CheckpointFile read =
          new CheckpointFile(
              Instant.ofEpochMilli(in.integer(0, Long.MAX_VALUE)),
              in.integer(0, Long.MAX_VALUE),
              NodeCheckpoints.readSigned(in).stream()
                  .map(signed -> new Signed(Checkpoint.read(signed), signed))
                  .toList());
      in.end();
      return read;
    } catch (IOException | CborException | IllegalArgumentException e) {
      throw new IOException(
          ("%s is damaged (%s); run 'mycelium audit verify' against the other nodes' checkpoints,"
                  + " then delete the file and run 'mycelium restart' on the node's machine")
              .formatted(file, e.getMessage()),
          e);
    }
  }

  void write(Path node) throws IOException {
    CborWriter out =
        new CborWriter()
            .array(FIELDS)
            .integer(FORMAT)
            .integer(restored.toEpochMilli())
            .integer(namesLength);
    DurableFile.replace(
        node.resolve(NAME),
        NodeCheckpoints.writeSigned(out, signed()).toBytes(),
        DurableFile.OWNER_ONLY);
  }

  private List<byte[]> signed() {
    return kept.stream().map(Signed::bytes).toList();
  }

  List<Checkpoint> checkpoints() {
    return kept.stream().map(Signed::checkpoint).toList();
  }

  /** The number of events that the latest checkpoint covers. */
  long size() {
    return kept.isEmpty() ? 0 : kept.getLast().checkpoint().size();
  }

  /** With a newer checkpoint. At the limit one is dropped, so that gaps grow with their age. */
  CheckpointFile plus(Signed latest, long newNamesLength) {
    List<Signed> next = new ArrayList<>(kept);
    next.add(latest);
    if (next.size() > NodeCheckpoints.MAX_KEPT) {
      next.remove(Thinning.dropped(next.stream().map(is -> is.checkpoint().size()).toList()));
    }
    return new CheckpointFile(restored, newNamesLength, next);
  }
}
