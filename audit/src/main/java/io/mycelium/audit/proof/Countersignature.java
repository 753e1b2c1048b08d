package io.mycelium.audit.proof;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.SigningKey;
import java.time.Instant;

/**
 * A checkpoint of the event log as a witness outside of the fleet has signed it.
 *
 * @param authority the digest of the fleet's certificate authority
 * @param size the number of events that it covers
 * @param root the Merkle root over them
 * @param at by the witness's clock
 */
public record Countersignature(
    KeyId witness, Digest authority, long size, Digest root, Instant at) {
  /** The most bytes of the signed form. */
  public static final int MAX_BYTES = 16 << 10;

  private static final String CONTENT_TYPE = "application/vnd.mycelium.witnessed-checkpoint+cbor";
  private static final int FIELDS = 4;
  private static final int MAX_PAYLOAD_BYTES = 256;

  /** Signs a checkpoint of a fleet. */
  public static byte[] sign(
      FleetTrust fleet, Checkpoint checkpoint, Instant at, SigningKey witness) {
    byte[] payload =
        new CborWriter()
            .array(FIELDS)
            .bytes(fleet.authorityDigest().bytes())
            .integer(checkpoint.size())
            .bytes(checkpoint.root().bytes())
            .integer(at.toEpochMilli())
            .toBytes();
    return CoseSign.sign(CONTENT_TYPE, payload, witness);
  }

  /** Reads the signed form; throws {@link VerificationException} unless this key has signed it. */
  public static Countersignature verify(byte[] signed, PublicKeySet witness) {
    CoseSign message = CoseSign.parse(signed, CONTENT_TYPE, MAX_PAYLOAD_BYTES);
    message.verify(witness);
    CborReader in = new CborReader(message.payload(), MAX_PAYLOAD_BYTES);
    var _ = in.array(FIELDS);
    Countersignature read =
        new Countersignature(
            witness.id(),
            Digest.ofRaw(in.bytes(Digest.BYTES)),
            in.integer(1, Long.MAX_VALUE),
            Digest.ofRaw(in.bytes(Digest.BYTES)),
            Instant.ofEpochMilli(in.integer(0, Long.MAX_VALUE)));
    in.end();
    return read;
  }

  @Override
  public String toString() {
    return "witness %s signed %d events at %s".formatted(witness.shortForm(), size, at);
  }
}
