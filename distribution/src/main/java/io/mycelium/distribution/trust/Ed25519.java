package io.mycelium.distribution.trust;

import java.util.Arrays;
import java.util.HexFormat;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;

/**
 * Verifies Ed25519 signatures (RFC 8032). A node verifies every card and release that it receives,
 * and Bouncy Castle does so in a fifth of the JDK's time.
 */
public final class Ed25519 {
  // The prefix before the 32 key bytes in a DER SubjectPublicKeyInfo (RFC 8410).
  private static final byte[] KEY_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");
  private static final int ENCODED_KEY_BYTES =
      KEY_PREFIX.length + Ed25519PublicKeyParameters.KEY_SIZE;

  private Ed25519() {}

  /**
   * Whether the signature is valid for this key and message; false for a malformed key.
   *
   * @param publicKey a SubjectPublicKeyInfo, as certificates have it
   */
  public static boolean verifies(byte[] publicKey, byte[] message, byte[] signature) {
    return publicKey.length == ENCODED_KEY_BYTES
        && Arrays.equals(KEY_PREFIX, Arrays.copyOf(publicKey, KEY_PREFIX.length))
        && verifiesRaw(
            Arrays.copyOfRange(publicKey, KEY_PREFIX.length, ENCODED_KEY_BYTES),
            message,
            signature);
  }

  /** Verifies a signature against a raw 32-byte key. */
  static boolean verifiesRaw(byte[] rawKey, byte[] message, byte[] signature) {
    Ed25519PublicKeyParameters key;
    try {
      key = new Ed25519PublicKeyParameters(rawKey, 0);
    } catch (IllegalArgumentException e) {
      // These bytes are no point of the curve.
      return false;
    }
    Ed25519Signer verifier = new Ed25519Signer();
    verifier.init(false, key);
    verifier.update(message, 0, message.length);
    return verifier.verifySignature(signature);
  }
}
