package io.mycelium.distribution.release;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import java.util.Arrays;

/**
 * A statement with its signatures, as bytes. Holding one proves nothing: the log decides.
 *
 * @param cose the COSE_Sign message
 */
public record SignedStatement(byte[] cose) {
  /**
   * The largest signed statement, 192 KiB: it must fit into one frame of the control plane. A
   * bundle that the format allows always does.
   */
  public static final int MAX_BYTES = StatementCodec.MAX_BYTES + CoseSign.MAX_OVERHEAD_BYTES;

  /** Refuses bytes over the limit. */
  public SignedStatement {
    if (cose.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "signed statement of %d bytes; at most %d are allowed".formatted(cose.length, MAX_BYTES));
    }
    cose = cose.clone();
  }

  /**
   * Signs a statement for one fleet, so that it cannot be replayed to another.
   *
   * @param statement the statement to sign
   * @param fleet the id of the root key of the fleet
   * @param keys the keys that sign it together
   */
  public static SignedStatement sign(ReleaseStatement statement, KeyId fleet, SigningKey... keys) {
    CoseSign message =
        CoseSign.unsigned(StatementCodec.CONTENT_TYPE, StatementCodec.encode(statement, fleet));
    for (SigningKey key : keys) {
      message = message.signedBy(key);
    }
    return new SignedStatement(message.toBytes());
  }

  /**
   * Decodes the statement without checking any signature.
   *
   * @throws VerificationException if it is malformed
   */
  public ReleaseStatement claim() {
    CoseSign message = CoseSign.parse(cose, StatementCodec.CONTENT_TYPE, StatementCodec.MAX_BYTES);
    return StatementCodec.decode(message.payload()).statement();
  }

  /** Whether the statement claims to be signed by the first root key of its fleet. */
  public boolean claimsFirstRoot() {
    CoseSign message = CoseSign.parse(cose, StatementCodec.CONTENT_TYPE, StatementCodec.MAX_BYTES);
    return message.claimedSigners().contains(StatementCodec.decode(message.payload()).fleet());
  }

  /** The number of bytes. */
  int length() {
    return cose.length;
  }

  /** The digest of the message. */
  public Digest digest() {
    return Digest.of(cose);
  }

  @Override
  public byte[] cose() {
    return cose.clone();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SignedStatement that && Arrays.equals(cose, that.cose);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(cose);
  }

  @Override
  public String toString() {
    return "SignedStatement[" + digest() + "]";
  }
}
