package io.mycelium.distribution.trust;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;

/**
 * The encryption key of a group of nodes. A publisher wraps a small secret for the group by HPKE
 * (RFC 9180) with the hybrid X-Wing, which is X25519 and ML-KEM-768; the private key unwraps it.
 */
public final class GroupKey {
  /** The largest wrapped secret. */
  public static final int MAX_WRAPPED_BYTES = 2048;

  static final int SEED_BYTES = 32;

  private static final int MAX_BYTES = 2048;
  private static final int PUBLIC_BYTES = 1216;
  private static final int ENCAPSULATION_BYTES = 1120;
  private static final byte[] NOTHING = new byte[0];
  private static final byte[] INFO = "mycelium/content-key/1".getBytes(StandardCharsets.US_ASCII);

  private final byte[] seed;

  private GroupKey(byte[] seed) {
    this.seed = seed;
  }

  /** A new key. */
  public static GroupKey generate(SecureRandom random) {
    byte[] seed = new byte[SEED_BYTES];
    random.nextBytes(seed);
    return new GroupKey(seed);
  }

  static GroupKey decode(byte[] encoded) {
    return new GroupKey(read(encoded, SEED_BYTES));
  }

  byte[] encoded() {
    return write(seed);
  }

  /** The public key, for which publishers wrap secrets. */
  public Public publicKey() {
    HPKE hpke = hpke();
    return new Public(hpke.serializePublicKey(hpke.deserializePrivateKey(seed, null).getPublic()));
  }

  /** The secret that was wrapped for this group; refuses anything else. */
  public byte[] unwrap(byte[] wrapped) {
    if (wrapped.length <= ENCAPSULATION_BYTES) {
      throw new VerificationException(
          Reason.LIMIT_EXCEEDED,
          "a wrapped key of %d bytes; it has more than %d"
              .formatted(wrapped.length, ENCAPSULATION_BYTES));
    }
    byte[] encapsulated = new byte[ENCAPSULATION_BYTES];
    byte[] sealed = new byte[wrapped.length - ENCAPSULATION_BYTES];
    System.arraycopy(wrapped, 0, encapsulated, 0, encapsulated.length);
    System.arraycopy(wrapped, encapsulated.length, sealed, 0, sealed.length);
    HPKE hpke = hpke();
    try {
      return hpke.open(
          encapsulated,
          hpke.deserializePrivateKey(seed, null),
          INFO,
          NOTHING,
          sealed,
          null,
          null,
          null);
    } catch (InvalidCipherTextException | IllegalArgumentException e) {
      throw new VerificationException(
          Reason.UNKNOWN_KEY, "the content key was not wrapped for group " + publicKey().id(), e);
    }
  }

  private static HPKE hpke() {
    return new HPKE(HPKE.mode_base, HPKE.kem_X_WING, HPKE.kdf_HKDF_SHA256, HPKE.aead_AES_GCM256);
  }

  /**
   * Encodes the algorithm's HPKE number, which leaves room for other algorithms, and then the key.
   */
  private static byte[] write(byte[] key) {
    return new CborWriter().map(1).integer(HPKE.kem_X_WING).bytes(key).toBytes();
  }

  private static byte[] read(byte[] encoded, int length) {
    CborReader reader = new CborReader(encoded, MAX_BYTES);
    reader.map(1);
    reader.literal(HPKE.kem_X_WING);
    byte[] key = reader.bytes(length);
    reader.end();
    if (key.length != length) {
      throw new IllegalArgumentException(
          "a key of %d bytes; it has %d".formatted(key.length, length));
    }
    return key;
  }

  /** The id; never the secret. */
  @Override
  public String toString() {
    return "GroupKey[" + publicKey().id() + "]";
  }

  /** The public key of a group. */
  public static final class Public {
    private final byte[] key;

    private Public(byte[] key) {
      this.key = key;
    }

    static Public decode(byte[] encoded) {
      return new Public(read(encoded, PUBLIC_BYTES));
    }

    byte[] encoded() {
      return write(key);
    }

    /** The name of the group: the digest of its encoded public key. */
    public KeyId id() {
      return KeyId.of(Digest.of(encoded()));
    }

    /** Wraps a secret so that only this group can read it. */
    public byte[] wrap(byte[] secret) {
      HPKE hpke = hpke();
      try {
        byte[][] sealed =
            hpke.seal(hpke.deserializePublicKey(key), INFO, NOTHING, secret, null, null, null);
        byte[] wrapped = new byte[sealed[1].length + sealed[0].length];
        System.arraycopy(sealed[1], 0, wrapped, 0, sealed[1].length);
        System.arraycopy(sealed[0], 0, wrapped, sealed[1].length, sealed[0].length);
        return wrapped;
      } catch (InvalidCipherTextException e) {
        throw new IllegalStateException("wrapping failed", e);
      }
    }
  }
}
