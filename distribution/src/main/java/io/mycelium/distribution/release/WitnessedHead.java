package io.mycelium.distribution.release;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.time.Instant;
import java.util.function.Function;

/**
 * A tree head and a time, signed by a witness outside of the fleet.
 *
 * @param witness the key that signed
 * @param head the log that it has verified
 * @param at by its clock, in whole milliseconds
 */
public record WitnessedHead(KeyId witness, TreeHead head, Instant at) {
  /** The most bytes of one, signed. */
  public static final int MAX_BYTES = 16 << 10;

  private static final String CONTENT_TYPE = "application/vnd.mycelium.witnessed-head+cbor";
  private static final int VERSION = 1;
  private static final int FIELDS = 5;
  private static final int MAX_PAYLOAD_BYTES = 256;

  /**
   * Signs a tree head.
   *
   * @param fleet the id of the first root key of the fleet
   */
  public static byte[] sign(KeyId fleet, TreeHead head, Instant at, SigningKey witness) {
    CborWriter out = new CborWriter().map(FIELDS).integer(0).integer(VERSION);
    out.integer(1).bytes(fleet.bytes());
    out.integer(2).integer(head.lastIndex());
    out.integer(3).bytes(head.root().bytes());
    out.integer(4).integer(at.toEpochMilli());
    return CoseSign.sign(CONTENT_TYPE, out.toBytes(), witness);
  }

  /**
   * Verifies and decodes a tree head that a witness of the fleet has signed.
   *
   * @param fleet the id of the first root key of the fleet
   * @param keys gives the key of a witness, or refuses one that is none
   * @throws VerificationException if it is not genuine, or for another fleet
   */
  public static WitnessedHead verify(
      byte[] signed, KeyId fleet, Function<KeyId, PublicKeySet> keys) {
    CoseSign message = CoseSign.parse(signed, CONTENT_TYPE, MAX_PAYLOAD_BYTES);
    KeyId witness = message.claimedSigner();
    message.verify(keys);
    try {
      CborReader in = new CborReader(message.payload(), MAX_PAYLOAD_BYTES);
      if (in.map(FIELDS) != FIELDS) {
        throw new IllegalArgumentException("a field is missing");
      }
      in.literal(0);
      in.literal(VERSION);
      in.literal(1);
      KeyId meant = KeyId.of(Digest.ofRaw(in.bytes(Digest.BYTES)));
      if (!meant.equals(fleet)) {
        throw new IllegalArgumentException(
            "it is for the fleet with root %s; this is %s".formatted(meant, fleet));
      }
      in.literal(2);
      long index = in.integer(0, ReleaseLog.MAX_STATEMENTS);
      in.literal(3);
      Digest root = Digest.ofRaw(in.bytes(Digest.BYTES));
      in.literal(4);
      Instant at = Instant.ofEpochMilli(in.integer(0, Long.MAX_VALUE));
      in.end();
      return new WitnessedHead(witness, new TreeHead(index, root), at);
    } catch (CborException | IllegalArgumentException e) {
      throw new VerificationException(
          Reason.MALFORMED_ENVELOPE,
          "this is not a head signed by a witness: " + e.getMessage(),
          e);
    }
  }
}
