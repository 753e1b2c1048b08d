package io.mycelium.actors.witness;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.Ed25519;
import java.util.Base64;
import java.util.Optional;

/**
 * The signature of one witness on a handover.
 *
 * @param key the node's public key, a SubjectPublicKeyInfo in base64
 * @param signature Ed25519, in base64
 */
public record Endorsement(String key, String signature) {
  /** Encodes a key and its signature. */
  public static Endorsement of(byte[] key, byte[] signature) {
    Base64.Encoder base64 = Base64.getEncoder();
    return new Endorsement(base64.encodeToString(key), base64.encodeToString(signature));
  }

  /** The node that has signed the message; empty if the signature is not valid for it. */
  public Optional<NodeId> signerOf(byte[] message) {
    try {
      byte[] publicKey = Base64.getDecoder().decode(key);
      return Ed25519.verifies(publicKey, message, Base64.getDecoder().decode(signature))
          ? Optional.of(new NodeId(Digest.of(publicKey).hex()))
          : Optional.empty();
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }
}
