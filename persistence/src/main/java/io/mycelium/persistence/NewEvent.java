package io.mycelium.persistence;

import io.mycelium.actors.event.Envelope;
import org.jspecify.annotations.Nullable;

/**
 * An event that is not stored yet.
 *
 * @param row the row to store, which has no index in the feed yet
 * @param envelope the envelope that the row encodes; null for events that are not Mycelium's own
 */
public record NewEvent(StoredRow row, @Nullable Envelope envelope) {
  public static NewEvent sealed(Envelope envelope, String manifest) {
    return new NewEvent(StoredRow.of(envelope, manifest), envelope);
  }

  public static NewEvent foreign(
      String persistenceId, long sequenceNr, int serializer, String manifest, byte[] bytes) {
    return new NewEvent(
        StoredRow.foreign(persistenceId, sequenceNr, serializer, manifest, bytes), null);
  }
}
