package io.mycelium.distribution.cose;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.trust.Algorithm;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A COSE_Sign message with one or several signers, each with both algorithms. The same signers give
 * the same bytes, in whatever order they signed. A parsed one is only well-formed; its payload must
 * not be trusted before {@link #verify}.
 */
public final class CoseSign {
  /** The most signers of one message. */
  public static final int MAX_SIGNERS = 16;

  /** The most bytes that a signer adds to a message; a message has less than that without one. */
  public static final int MAX_SIGNER_BYTES = 4 << 10;

  /** The most bytes that a message of one signer adds to its payload. */
  public static final int MAX_OVERHEAD_BYTES = 2 * MAX_SIGNER_BYTES;

  private static final int TAG = 98;
  private static final int HEADER_ALGORITHM = 1;
  private static final int HEADER_CONTENT_TYPE = 3;
  private static final int HEADER_KEY_ID = 4;
  private static final int MAX_HEADER_BYTES = 256;
  private static final int MAX_SIGNATURE_BYTES = 4096;
  // Above every count that the shape asks for, so that a wrong count is named as such.
  private static final int MAX_PARTS = 16;
  private static final int MAX_SIGNATURES = Algorithm.ALL.size() * (MAX_SIGNERS + 1);
  private static final String CONTEXT = "Signature";

  private final String contentType;
  private final byte[] payload;
  // For each signer the signatures in the order of the algorithms.
  private final SortedMap<KeyId, List<byte[]>> signatures;

  private CoseSign(String contentType, byte[] payload, SortedMap<KeyId, List<byte[]>> signatures) {
    this.contentType = contentType;
    this.payload = payload;
    this.signatures = signatures;
  }

  /** A message of one signer. */
  public static byte[] sign(String contentType, byte[] payload, SigningKey key) {
    return unsigned(contentType, payload).signedBy(key).toBytes();
  }

  /** A message without signatures, to be passed to its signers; it never verifies. */
  public static CoseSign unsigned(String contentType, byte[] payload) {
    return new CoseSign(contentType, payload.clone(), new TreeMap<>());
  }

  /** This message with one signer more. */
  public CoseSign signedBy(SigningKey key) {
    List<byte[]> own = new ArrayList<>();
    for (Algorithm algorithm : Algorithm.ALL) {
      own.add(key.sign(algorithm, toBeSigned(algorithm, key.id())));
    }
    SortedMap<KeyId, List<byte[]>> all = new TreeMap<>(signatures);
    all.put(key.id(), own);
    checkSigners(all.size());
    return new CoseSign(contentType, payload, all);
  }

  /** Reads a message of a content type, with a payload of at most a number of bytes. */
  public static CoseSign parse(byte[] message, String contentType, int maxPayloadBytes) {
    try {
      CborReader reader =
          new CborReader(message, maxPayloadBytes + (MAX_SIGNERS + 1) * MAX_SIGNER_BYTES);
      reader.tag(TAG);
      expectCount(reader.array(MAX_PARTS), 4, "parts of the message");
      readMessageHeader(reader.bytes(MAX_HEADER_BYTES), contentType);
      expectCount(reader.map(MAX_PARTS), 0, "unprotected headers");
      byte[] payload = reader.bytes(maxPayloadBytes);
      SortedMap<KeyId, List<byte[]>> signatures = readSignatures(reader);
      reader.end();
      return new CoseSign(contentType, payload, signatures);
    } catch (CborException e) {
      throw new VerificationException(
          e.reason() == CborException.Reason.TOO_LARGE
              ? Reason.LIMIT_EXCEEDED
              : Reason.MALFORMED_ENVELOPE,
          "the envelope is malformed " + e.getMessage(),
          e);
    }
  }

  /** The message as bytes. */
  public byte[] toBytes() {
    CborWriter writer =
        new CborWriter()
            .tag(TAG)
            .array(4)
            .bytes(messageHeader(contentType))
            .map(0)
            .bytes(payload)
            .array(Algorithm.ALL.size() * signatures.size());
    signatures.forEach(
        (signer, own) -> {
          for (int i = 0; i < own.size(); i++) {
            writer.array(3).bytes(signatureHeader(Algorithm.ALL.get(i), signer));
            writer.map(0).bytes(own.get(i));
          }
        });
    return writer.toBytes();
  }

  /** The keys that claim to have signed, in the order of their ids. */
  public SortedSet<KeyId> claimedSigners() {
    return Collections.unmodifiableSortedSet(new TreeSet<>(signatures.keySet()));
  }

  /** The key that claims to have signed; refuses a message of several signers or none. */
  public KeyId claimedSigner() {
    if (signatures.size() != 1) {
      throw new VerificationException(
          Reason.WRONG_ALGORITHMS,
          "%d signers; this kind of message has one, with Ed25519 and ML-DSA-65"
              .formatted(signatures.size()));
    }
    return signatures.firstKey();
  }

  /** The payload, to be trusted only after {@link #verify}. */
  public byte[] payload() {
    return payload.clone();
  }

  /**
   * Refuses the message unless it has a signer and every signature is valid.
   *
   * @param keys gives the public key of an id, or throws if it is not known
   * @return the signers, in the order of their ids; the caller decides whether they are enough
   */
  public SortedSet<KeyId> verify(Function<KeyId, PublicKeySet> keys) {
    if (signatures.isEmpty()) {
      throw new VerificationException(Reason.WRONG_ALGORITHMS, "the message has no signature");
    }
    signatures.forEach((signer, own) -> verify(keys.apply(signer), signer, own));
    return claimedSigners();
  }

  /** Refuses the message unless this key has signed it; other signatures are not checked. */
  public void verify(PublicKeySet key) {
    List<byte[]> own = signatures.get(key.id());
    if (own == null) {
      throw new VerificationException(
          Reason.UNKNOWN_KEY,
          "it is signed by %s, not by %s".formatted(claimedSigners(), key.id()));
    }
    verify(key, key.id(), own);
  }

  private void verify(PublicKeySet key, KeyId signer, List<byte[]> own) {
    for (int i = 0; i < own.size(); i++) {
      Algorithm algorithm = Algorithm.ALL.get(i);
      if (!key.id().equals(signer)
          || !key.verifies(algorithm, toBeSigned(algorithm, signer), own.get(i))) {
        throw new VerificationException(
            Reason.BAD_SIGNATURE,
            "the %s signature of key %s is not valid".formatted(algorithm, signer));
      }
    }
  }

  private static SortedMap<KeyId, List<byte[]>> readSignatures(CborReader reader) {
    int count = reader.array(MAX_SIGNATURES);
    if (count % Algorithm.ALL.size() != 0) {
      throw new VerificationException(
          Reason.WRONG_ALGORITHMS,
          "%d signatures; each signer must have Ed25519 and ML-DSA-65".formatted(count));
    }
    checkSigners(count / Algorithm.ALL.size());
    TreeMap<KeyId, List<byte[]>> signatures = new TreeMap<>();
    while (signatures.size() < count / Algorithm.ALL.size()) {
      List<byte[]> own = new ArrayList<>();
      KeyId signer = readSigner(reader, own);
      if (!signatures.isEmpty() && signatures.lastKey().compareTo(signer) >= 0) {
        throw new VerificationException(
            Reason.MALFORMED_ENVELOPE,
            "signer %s after %s; they are sorted and none comes twice"
                .formatted(signer, signatures.lastKey()));
      }
      signatures.put(signer, own);
    }
    return signatures;
  }

  private static KeyId readSigner(CborReader reader, List<byte[]> signatures) {
    List<KeyId> ids = new ArrayList<>();
    for (Algorithm algorithm : Algorithm.ALL) {
      expectCount(reader.array(MAX_PARTS), 3, "parts of a signature");
      ids.add(readSignatureHeader(reader.bytes(MAX_HEADER_BYTES), algorithm));
      expectCount(reader.map(MAX_PARTS), 0, "unprotected headers");
      byte[] signature = reader.bytes(MAX_SIGNATURE_BYTES);
      expectCount(signature.length, algorithm.signatureBytes(), "bytes of the signature");
      signatures.add(signature);
    }
    if (!ids.getFirst().equals(ids.getLast())) {
      throw new VerificationException(
          Reason.MALFORMED_ENVELOPE,
          "one signature of key %s and one of %s, where one key has both"
              .formatted(ids.getFirst(), ids.getLast()));
    }
    return ids.getFirst();
  }

  private static void checkSigners(int signers) {
    if (signers > MAX_SIGNERS) {
      throw new VerificationException(
          Reason.LIMIT_EXCEEDED,
          "%d signers; a message has at most %d".formatted(signers, MAX_SIGNERS));
    }
  }

  private static byte[] messageHeader(String contentType) {
    return new CborWriter().map(1).integer(HEADER_CONTENT_TYPE).text(contentType).toBytes();
  }

  private static void readMessageHeader(byte[] header, String expected) {
    CborReader reader = new CborReader(header, MAX_HEADER_BYTES);
    expectCount(reader.map(MAX_PARTS), 1, "message headers");
    reader.literal(HEADER_CONTENT_TYPE);
    String contentType = reader.text(MAX_HEADER_BYTES);
    reader.end();
    if (!contentType.equals(expected)) {
      throw new VerificationException(
          Reason.MALFORMED_ENVELOPE,
          "content type '%s', expected '%s'".formatted(contentType, expected));
    }
  }

  private static byte[] signatureHeader(Algorithm algorithm, KeyId keyId) {
    return new CborWriter()
        .map(2)
        .integer(HEADER_ALGORITHM)
        .integer(algorithm.code())
        .integer(HEADER_KEY_ID)
        .bytes(keyId.bytes())
        .toBytes();
  }

  private static KeyId readSignatureHeader(byte[] header, Algorithm expected) {
    CborReader reader = new CborReader(header, MAX_HEADER_BYTES);
    expectCount(reader.map(MAX_PARTS), 2, "signature headers");
    reader.literal(HEADER_ALGORITHM);
    long code = reader.integer(Integer.MIN_VALUE, Integer.MAX_VALUE);
    if (code != expected.code()) {
      throw new VerificationException(
          Reason.WRONG_ALGORITHMS,
          "algorithm %d where %s (%d) must be".formatted(code, expected, expected.code()));
    }
    reader.literal(HEADER_KEY_ID);
    byte[] id = reader.bytes(Digest.BYTES);
    reader.end();
    expectCount(id.length, Digest.BYTES, "bytes of the key id");
    return KeyId.of(Digest.ofRaw(id));
  }

  private byte[] toBeSigned(Algorithm algorithm, KeyId signer) {
    return new CborWriter()
        .array(5)
        .text(CONTEXT)
        .bytes(messageHeader(contentType))
        .bytes(signatureHeader(algorithm, signer))
        .bytes(new byte[0])
        .bytes(payload)
        .toBytes();
  }

  private static void expectCount(int actual, int expected, String what) {
    if (actual != expected) {
      throw new VerificationException(
          Reason.MALFORMED_ENVELOPE, "%d %s, not %d".formatted(actual, what, expected));
    }
  }
}
