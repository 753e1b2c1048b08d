package io.mycelium.actors.event;

import io.mycelium.distribution.Digest;
import java.io.UncheckedIOException;
import java.util.Arrays;

/**
 * One stored event with its audit data: time, writer, cause and predecessor. The envelope keeps the
 * bytes that it was encoded to or read from, and its digest covers those bytes.
 */
public final class Envelope {
  /** The digest that the first envelope of an entity names as its predecessor. */
  public static final Digest GENESIS = Digest.ofHex("0".repeat(64));

  private final Content content;
  private final byte[] encoded;
  private final Digest digest;

  /**
   * The fields of an envelope.
   *
   * @param persistenceId the entity
   * @param sequenceNr from 1, without gaps
   * @param payload the event
   * @param time grows from envelope to envelope of one entity
   * @param writer grows with each recovery of the entity
   * @param cause the cause of the event
   * @param previous the digest of the envelope before
   */
  public record Content(
      String persistenceId,
      long sequenceNr,
      Payload payload,
      HybridTime time,
      long writer,
      Cause cause,
      Digest previous) {
    /** The longest persistence id, in characters. */
    public static final int MAX_ID_LENGTH = 255;

    /** Refuses values beyond the limits. */
    public Content {
      if (persistenceId.isEmpty() || persistenceId.length() > MAX_ID_LENGTH) {
        throw new EventFormatException(
            "persistence id '%s' has %d characters, allowed are 1 to %d"
                .formatted(persistenceId, persistenceId.length(), MAX_ID_LENGTH));
      }
      if (sequenceNr < 1 || writer < 1) {
        throw new EventFormatException(
            "envelope of %s: sequenceNr=%d and writer=%d start at 1"
                .formatted(persistenceId, sequenceNr, writer));
      }
      if (payload.bytes().length > Payload.MAX_BYTES) {
        throw new EventFormatException(
            "payload of '%s' has %d bytes, the limit is %d"
                .formatted(payload.type(), payload.bytes().length, Payload.MAX_BYTES));
      }
    }
  }

  private Envelope(Content content, byte[] encoded) {
    this.content = content;
    this.encoded = encoded;
    this.digest = Digest.of(encoded);
  }

  /** Encodes the content, once. */
  public static Envelope seal(Content content) {
    return new Envelope(content, EnvelopeCbor.encode(content));
  }

  /** Reads stored bytes; refuses any that {@link #seal} would not have written. */
  public static Envelope decode(byte[] stored) {
    Content content = EnvelopeCbor.decodeContent(stored);
    if (!isEncodingOf(content, stored)) {
      throw new EventFormatException(
          "envelope %d of %s is not in canonical form"
              .formatted(content.sequenceNr(), content.persistenceId()));
    }
    return new Envelope(content, stored.clone());
  }

  private static boolean isEncodingOf(Content content, byte[] stored) {
    try {
      return Arrays.equals(stored, EnvelopeCbor.encode(content));
    } catch (UncheckedIOException e) {
      // Jackson reads some bytes that are no UTF-8 as a text that it can't write.
      return false;
    }
  }

  /** A copy of the stored bytes. */
  public byte[] encoded() {
    return encoded.clone();
  }

  /** The SHA-256 of the stored bytes. */
  public Digest digest() {
    return digest;
  }

  /** The decoded fields. */
  public Content content() {
    return content;
  }

  /** The entity. */
  public String persistenceId() {
    return content.persistenceId;
  }

  /** The position in the log of the entity, from 1. */
  public long sequenceNr() {
    return content.sequenceNr;
  }

  /** The event. */
  public Payload payload() {
    return content.payload;
  }

  /** The time of the event. */
  public HybridTime time() {
    return content.time;
  }

  /** The writer number, which identifies the recovery of the entity that wrote the event. */
  public long writer() {
    return content.writer;
  }

  /** The cause of the event. */
  public Cause cause() {
    return content.cause;
  }

  /** The digest of the envelope before, or {@link #GENESIS}. */
  public Digest previous() {
    return content.previous;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Envelope that && Arrays.equals(encoded, that.encoded);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(encoded);
  }

  @Override
  public String toString() {
    return "%s#%d %s writer=%d".formatted(persistenceId(), sequenceNr(), payload(), writer());
  }
}
