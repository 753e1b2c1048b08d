package io.mycelium.audit.proof;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleRange;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.distribution.reputation.NodeSignature;
import io.mycelium.runtime.event.EventType;
import java.io.ByteArrayOutputStream;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.Function;

/** The events of the {@link SealLog}. */
public sealed interface SealEvent {
  /**
   * A range of the feed has a copy in a file.
   *
   * @param digest the SHA-256 of the file
   * @param indexAt the offset of the file's index of entities
   * @param lastIndex the index of its last event; it begins after that of the seal before
   * @param leaves the number of the events from the start of the log to that one
   * @param subtrees the digests of the largest complete subtrees over them, from left to right
   * @param latest the latest time of these events
   * @param certificate that of the node that wrote the file, in DER
   * @param signature that node's signature of the other fields
   */
  @EventType(name = "journal.sealed")
  record Seal(
      Digest digest,
      long sizeBytes,
      long indexAt,
      long lastIndex,
      long leaves,
      byte[] subtrees,
      Instant latest,
      byte[] certificate,
      byte[] signature)
      implements SealEvent {
    private static final String DOMAIN = "mycelium-seal-1";

    /** How many digits of the digest are in the name of the file. */
    public static final int NAME_DIGITS = 16;

    static Seal of(StoredFile file, long indexAt, SealedRange range, NodeKey key) {
      ByteArrayOutputStream subtrees = new ByteArrayOutputStream();
      range.subtrees().forEach(subtree -> subtrees.writeBytes(subtree.digest()));
      Function<byte[], Seal> signed =
          signature ->
              new Seal(
                  file.digest(),
                  file.sizeBytes(),
                  indexAt,
                  range.last().index(),
                  range.tree().end(),
                  subtrees.toByteArray(),
                  range.latest(),
                  key.certificate(),
                  signature);
      return signed.apply(key.sign(DOMAIN, signed.apply(new byte[0]).claim()));
    }

    private byte[] claim() {
      return Digest.of(
              new CborWriter()
                  .array(7)
                  .bytes(digest.bytes())
                  .integer(sizeBytes)
                  .integer(indexAt)
                  .integer(lastIndex)
                  .integer(leaves)
                  .bytes(subtrees)
                  .integer(latest.toEpochMilli())
                  .toBytes())
          .bytes();
    }

    /** Whether a node of the fleet has signed this. */
    public boolean signedIn(FleetTrust trust) {
      try {
        NodeSignature signed = NodeSignature.verify(DOMAIN, signature, Checkpoint.MAX_BYTES);
        return signed.node().equals(trust.pastNodeOf(certificate))
            && Arrays.equals(signed.payload(), claim());
      } catch (CertificateException | CborException | IllegalArgumentException e) {
        return false;
      }
    }

    /** The name of the file, by which files sort in the order of the log. */
    public String name() {
      return "sealed-%015d-%s.export".formatted(lastIndex, digest.hex().substring(0, NAME_DIGITS));
    }

    /** The file's digest and size. */
    public StoredFile file() {
      return new StoredFile(digest, sizeBytes);
    }

    /** The tree over the events up to the last of the file. */
    MerkleRange tree() {
      MerkleRange tree = new MerkleRange(0);
      for (int at = 0; tree.end() < leaves; at += Digest.BYTES) {
        int level = Long.numberOfTrailingZeros(Long.highestOneBit(leaves - tree.end()));
        tree.add(
            new MerkleRange.Subtree(level, Arrays.copyOfRange(subtrees, at, at + Digest.BYTES)));
      }
      return tree;
    }
  }

  /**
   * The sealed events that the fleet does not need have left the journal.
   *
   * @param entities how many were removed whole
   */
  @EventType(name = "journal.freed")
  record Freed(long lastIndex, long entities) implements SealEvent {}
}
