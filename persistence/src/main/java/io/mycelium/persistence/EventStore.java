package io.mycelium.persistence;

import io.mycelium.runtime.event.Openness;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Writes events. A failure other than {@link SecondWriterException} is a {@link
 * JournalUnavailableException}, after which the events may or may not be stored.
 */
public interface EventStore {
  /**
   * Stores consecutive events of one entity, all or none. Does not block. The result completes when
   * they are durable and in the feed. It fails if one of their sequence numbers is taken, or if the
   * entity was {@link EventRemoval#remove removed} since the event before them.
   *
   * @param change whether the events open or close the entity
   */
  CompletableFuture<Done> append(List<NewEvent> events, Openness change);

  /**
   * The sequence number of the entity's last event, archived or not; 0 for none. The events up to
   * that number are durable, even if their writer got no answer. Blocks.
   */
  long highest(String persistenceId);

  /**
   * Replaces the events and snapshots of an entity by a stub. Every later append to the entity
   * fails with {@link SecondWriterException}. Safe to repeat: the first stub stays. Blocks.
   *
   * @return false, with nothing changed, if the entity is open or its last event is not the stub's
   */
  boolean archive(Stub stub);
}
