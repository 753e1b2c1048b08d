package io.mycelium.audit.proof;

import io.mycelium.persistence.StoredRow;

/**
 * Identifies an event in reports.
 *
 * @param index its index in the feed; 0 if unknown
 * @param entity its persistence id; empty if unknown
 * @param number its sequence number
 */
public record EventName(long index, String entity, long number) {
  static EventName of(StoredRow row) {
    return new EventName(row.ordering(), row.persistenceId(), row.sequenceNr());
  }

  @Override
  public String toString() {
    if (entity.isEmpty()) {
      return "the event at index " + index;
    }
    return "event %d of %s%s".formatted(number, entity, index == 0 ? "" : " (index " + index + ")");
  }
}
