package io.mycelium.distribution.reputation;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import java.time.Instant;
import java.util.function.UnaryOperator;

/**
 * A node's signed statement of the digest of a chunk that it serves. If the manifest states another
 * digest, the note proves to any node that the signer serves wrong bytes.
 *
 * @param node the signer
 * @param delivery the chunk that it serves
 * @param signed the signed bytes
 */
public record DeliveryNote(NodeId node, Delivery delivery, byte[] signed) {
  /** The most bytes of a signed note. */
  public static final int MAX_BYTES = 256;

  private static final String DOMAIN = "mycelium-delivery-1";
  private static final int FIELDS = 4;

  /**
   * The chunk that is served, and its digest.
   *
   * @param root the Merkle root of the content
   * @param chunk the index of the chunk in it
   * @param digest the SHA-256 of the bytes that are sent, read again when the note was signed
   * @param at when, by the clock of the node; in milliseconds
   */
  public record Delivery(Digest root, int chunk, Digest digest, Instant at) {}

  /** Signs with a node's Ed25519 key; {@code publicKey} is its SubjectPublicKeyInfo. */
  public static DeliveryNote sign(
      Delivery delivery, byte[] publicKey, UnaryOperator<byte[]> signer) {
    byte[] payload =
        new CborWriter()
            .array(FIELDS)
            .bytes(delivery.root().bytes())
            .integer(delivery.chunk())
            .bytes(delivery.digest().bytes())
            .integer(delivery.at().toEpochMilli())
            .toBytes();
    return new DeliveryNote(
        new NodeId(Digest.of(publicKey).hex()),
        delivery,
        NodeSignature.sign(DOMAIN, payload, publicKey, signer));
  }

  /**
   * Reads and verifies.
   *
   * @throws IllegalArgumentException if the signature is wrong
   * @throws io.mycelium.distribution.cbor.CborException if it has another form
   */
  public static DeliveryNote verify(byte[] signed) {
    NodeSignature proven = NodeSignature.verify(DOMAIN, signed, MAX_BYTES);
    CborReader in = new CborReader(proven.payload(), MAX_BYTES);
    if (in.array(FIELDS) != FIELDS) {
      throw new IllegalArgumentException("a delivery note must have %d fields".formatted(FIELDS));
    }
    Delivery delivery =
        new Delivery(
            Digest.ofRaw(in.bytes(Digest.BYTES)),
            (int) in.integer(0, Integer.MAX_VALUE),
            Digest.ofRaw(in.bytes(Digest.BYTES)),
            Instant.ofEpochMilli(in.integer(0, Long.MAX_VALUE)));
    in.end();
    return new DeliveryNote(proven.node(), delivery, signed);
  }
}
