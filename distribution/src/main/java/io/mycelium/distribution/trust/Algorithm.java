package io.mycelium.distribution.trust;

import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;

/**
 * A signature algorithm of the hybrid key. The JDK verifies ML-DSA, because at a cold start its
 * classes load twice as fast as a library's.
 */
public enum Algorithm {
  /** Ed25519, RFC 8032; its COSE number is of RFC 9864. */
  ED25519("Ed25519", -19, 32, 64),
  /** ML-DSA-65, FIPS 204, with an empty context; its COSE number is of RFC 9964. */
  ML_DSA_65("ML-DSA-65", -49, 1952, 3309);

  /** Both, in the order in which a message carries them. */
  public static final List<Algorithm> ALL = List.of(ED25519, ML_DSA_65);

  /** The prefix of a raw ML-DSA-65 key in a DER SubjectPublicKeyInfo, in hexadecimal. */
  private static final String ML_DSA_KEY_PREFIX = "308207b2300b0609608648016503040312038207a100";

  private final String jdkName;
  private final int code;
  private final int publicKeyBytes;
  private final int signatureBytes;

  Algorithm(String jdkName, int code, int publicKeyBytes, int signatureBytes) {
    this.jdkName = jdkName;
    this.code = code;
    this.publicKeyBytes = publicKeyBytes;
    this.signatureBytes = signatureBytes;
  }

  /** The COSE number. */
  public int code() {
    return code;
  }

  /** The length of a public key. */
  public int publicKeyBytes() {
    return publicKeyBytes;
  }

  /** The length of a signature. */
  public int signatureBytes() {
    return signatureBytes;
  }

  /** Reads this algorithm's number where a key names what it is for; refuses another. */
  void expectIn(CborReader reader) {
    long actual = reader.integer(Integer.MIN_VALUE, Integer.MAX_VALUE);
    if (actual != code) {
      throw new VerificationException(
          Reason.WRONG_ALGORITHMS,
          "a key for algorithm %d where %s (%d) must be; it may need a newer program"
              .formatted(actual, jdkName, code));
    }
  }

  void checkKeyLength(byte[] key) {
    if (key.length != publicKeyBytes) {
      throw new VerificationException(
          Reason.MALFORMED_ENVELOPE,
          "%s public key of %d bytes; it has %d".formatted(jdkName, key.length, publicKeyBytes));
    }
  }

  boolean verifies(byte[] rawKey, byte[] message, byte[] signature) {
    if (this == ED25519) {
      return Ed25519.verifiesRaw(rawKey, message, signature);
    }
    byte[] spki = HexFormat.of().parseHex(ML_DSA_KEY_PREFIX + HexFormat.of().formatHex(rawKey));
    try {
      PublicKey key = KeyFactory.getInstance(jdkName).generatePublic(new X509EncodedKeySpec(spki));
      Signature verifier = Signature.getInstance(jdkName);
      verifier.initVerify(key);
      verifier.update(message);
      return verifier.verify(signature);
    } catch (SignatureException e) {
      // The JDK throws for a signature that can't be decoded, which counts as invalid.
      return false;
    } catch (GeneralSecurityException e) {
      throw new VerificationException(
          Reason.BAD_SIGNATURE, "the %s public key is not usable".formatted(jdkName), e);
    }
  }
}
