package io.mycelium.distribution.reputation;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.trust.Ed25519;
import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * Bytes that a node has signed: a CBOR array of the payload, the public key and its Ed25519
 * signature. The node's id is the digest of the key, so the bytes prove their signer by themselves.
 *
 * @param node the signer
 * @param payload the signed bytes
 */
public record NodeSignature(NodeId node, byte[] payload) {
  private static final int MAX_KEY_BYTES = 64;
  private static final int SIGNATURE_BYTES = 64;
  private static final int PARTS = 3;

  /**
   * Signs.
   *
   * @param domain the type of the payload, so that it can't pass for another type
   */
  public static byte[] sign(
      String domain, byte[] payload, byte[] publicKey, UnaryOperator<byte[]> signer) {
    return new CborWriter()
        .array(PARTS)
        .bytes(payload)
        .bytes(publicKey)
        .bytes(signer.apply(message(domain, payload)))
        .toBytes();
  }

  /**
   * Reads and verifies.
   *
   * @throws IllegalArgumentException if the signature is wrong
   * @throws io.mycelium.distribution.cbor.CborException if it has another form
   */
  public static NodeSignature verify(String domain, byte[] signed, int maxBytes) {
    CborReader in = new CborReader(signed, maxBytes);
    if (in.array(PARTS) != PARTS) {
      throw new IllegalArgumentException("%s must have %d parts".formatted(domain, PARTS));
    }
    byte[] payload = in.bytes(maxBytes);
    byte[] publicKey = in.bytes(MAX_KEY_BYTES);
    byte[] signature = in.bytes(SIGNATURE_BYTES);
    in.end();
    NodeId node = new NodeId(Digest.of(publicKey).hex());
    if (!Ed25519.verifies(publicKey, message(domain, payload), signature)) {
      throw new IllegalArgumentException(
          "%s is not signed by the node %s that it names".formatted(domain, node));
    }
    return new NodeSignature(node, payload);
  }

  private static byte[] message(String domain, byte[] payload) {
    byte[] prefix = (domain + "\0").getBytes(US_ASCII);
    byte[] message = Arrays.copyOf(prefix, prefix.length + payload.length);
    System.arraycopy(payload, 0, message, prefix.length, payload.length);
    return message;
  }
}
