package io.mycelium.audit.proof;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.reputation.NodeSignature;
import io.mycelium.fleet.routes.AuditApi.CheckpointFacts;
import java.time.Instant;

/**
 * A node's statement of the Merkle root over the first events of the feed.
 *
 * @param node the signing node
 * @param size the number of events that it covers
 * @param root the root over their leaves
 * @param last the last of them
 * @param time when it was signed, by the node's clock
 * @param restored when the fleet was restored from a backup; the epoch for never
 */
public record Checkpoint(
    NodeId node, long size, Digest root, EventName last, Instant time, Instant restored) {
  /** The longest signed form. */
  static final int MAX_BYTES = 2_048;

  private static final String DOMAIN = "mycelium-checkpoint-1";
  private static final int FIELDS = 7;

  byte[] signedBy(NodeKey key) {
    return key.sign(
        DOMAIN,
        new CborWriter()
            .array(FIELDS)
            .integer(size)
            .bytes(root.bytes())
            .integer(last.index())
            .text(last.entity())
            .integer(last.number())
            .integer(time.toEpochMilli())
            .integer(restored.toEpochMilli())
            .toBytes());
  }

  /** Reads the signed form and checks the signature, but not who may sign. */
  static Checkpoint read(byte[] signed) {
    NodeSignature signature = NodeSignature.verify(DOMAIN, signed, MAX_BYTES);
    CborReader in = new CborReader(signature.payload(), MAX_BYTES);
    var _ = in.array(FIELDS);
    Checkpoint checkpoint =
        new Checkpoint(
            signature.node(),
            in.integer(1, Long.MAX_VALUE),
            Digest.ofRaw(in.bytes(Digest.BYTES)),
            new EventName(number(in), in.text(MAX_BYTES), number(in)),
            Instant.ofEpochMilli(number(in)),
            Instant.ofEpochMilli(number(in)));
    in.end();
    return checkpoint;
  }

  private static long number(CborReader in) {
    return in.integer(0, Long.MAX_VALUE);
  }

  /** For JSON. */
  CheckpointFacts.Signed facts() {
    return new CheckpointFacts.Signed(node.value(), size, last.index(), root.hex(), time);
  }

  @Override
  public String toString() {
    return "%d events up to index %d, signed by node %s at %s"
        .formatted(size, last.index(), node.shortForm(), time);
  }
}
