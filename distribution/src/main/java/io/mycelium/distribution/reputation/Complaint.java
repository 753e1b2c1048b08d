package io.mycelium.distribution.reputation;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import java.time.Instant;
import java.util.HexFormat;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A node's signed report that a peer has sent it a wrong chunk.
 *
 * @param reporter the node that complains
 * @param about the peer
 * @param at when, by the clock of the reporter; in milliseconds
 * @param note the peer's own signed note of the delivery; null if it gave none
 * @param signed the signed bytes
 */
public record Complaint(
    NodeId reporter, NodeId about, Instant at, @Nullable DeliveryNote note, byte[] signed) {
  /** The most bytes of a signed complaint. */
  public static final int MAX_BYTES = 512;

  private static final String DOMAIN = "mycelium-complaint-1";
  private static final int FIELDS = 3;

  /** Signs with a node's Ed25519 key; {@code publicKey} is its SubjectPublicKeyInfo. */
  public static Complaint sign(
      NodeId about,
      Instant at,
      @Nullable DeliveryNote note,
      byte[] publicKey,
      UnaryOperator<byte[]> signer) {
    byte[] payload =
        new CborWriter()
            .array(FIELDS)
            .bytes(HexFormat.of().parseHex(about.value()))
            .integer(at.toEpochMilli())
            .bytes(note == null ? new byte[0] : note.signed())
            .toBytes();
    return new Complaint(
        new NodeId(Digest.of(publicKey).hex()),
        about,
        at,
        note,
        NodeSignature.sign(DOMAIN, payload, publicKey, signer));
  }

  /**
   * Reads and verifies, the note included.
   *
   * @throws IllegalArgumentException if a signature is wrong, or the note is of another node
   * @throws io.mycelium.distribution.cbor.CborException if it has another form
   */
  public static Complaint verify(byte[] signed) {
    NodeSignature proven = NodeSignature.verify(DOMAIN, signed, MAX_BYTES);
    CborReader in = new CborReader(proven.payload(), MAX_BYTES);
    if (in.array(FIELDS) != FIELDS) {
      throw new IllegalArgumentException("a complaint must have %d fields".formatted(FIELDS));
    }
    NodeId about = new NodeId(HexFormat.of().formatHex(in.bytes(Digest.BYTES)));
    Instant at = Instant.ofEpochMilli(in.integer(0, Long.MAX_VALUE));
    byte[] noted = in.bytes(DeliveryNote.MAX_BYTES);
    in.end();
    DeliveryNote note = noted.length == 0 ? null : DeliveryNote.verify(noted);
    if (note != null && !note.node().equals(about)) {
      throw new IllegalArgumentException(
          "a complaint about %s has a delivery note of %s".formatted(about, note.node()));
    }
    return new Complaint(proven.node(), about, at, note, signed);
  }
}
