package io.mycelium.persistence;

import java.util.Arrays;

/**
 * The record that replaces the events of an archived entity.
 *
 * @param sequenceNr of the entity's last event
 * @param bytes opaque to the store, at most {@link #MAX_BYTES}
 */
public record Stub(String persistenceId, long sequenceNr, byte[] bytes) {
  /** The largest content. */
  public static final int MAX_BYTES = 65_536;

  /** Checks the limits. */
  public Stub {
    if (sequenceNr < 1 || bytes.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the stub of %s has sequence number %d (at least 1) and %d bytes (at most %d)"
              .formatted(persistenceId, sequenceNr, bytes.length, MAX_BYTES));
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Stub that
        && persistenceId.equals(that.persistenceId)
        && sequenceNr == that.sequenceNr
        && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return 31 * persistenceId.hashCode() + Long.hashCode(sequenceNr);
  }

  @Override
  public String toString() {
    return "stub of %s#%d".formatted(persistenceId, sequenceNr);
  }
}
