package io.mycelium.audit.retention;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.EntityType;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.audit.Replay;
import io.mycelium.runtime.event.Folding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** A type of entity whose sealed events are replaced by a base. */
public record TrimmedType<E, S extends Folding<E, S>>(
    EntityTypeKey<?> key, EventCodec<E> events, EventCodec<S> states, S empty) {
  static <E, S extends Folding<E, S>> TrimmedType<E, S> of(EntityType<?, E, S> type) {
    return new TrimmedType<>(type.key(), type.events(), type.states(), type.empty());
  }

  /** The state from which the stored events of an entity go on. Blocks. */
  public Audited<S> start(JournalReader journal, String persistenceId) {
    return journal
        .base(persistenceId)
        .map(base -> Audited.of(base, states))
        .orElseGet(() -> Audited.empty(persistenceId, empty));
  }

  /** The state after an event, or at the base if that is later. Checks the chain, and blocks. */
  public Audited<S> upTo(JournalReader journal, String persistenceId, long sequenceNr) {
    return after(start(journal, persistenceId), journal, sequenceNr);
  }

  /** The present state of the entity with this name. Blocks. */
  public S latest(JournalReader journal, String name) {
    return upTo(journal, key.name() + "|" + name, Long.MAX_VALUE).state();
  }

  /** As {@link #upTo}, from a known state on. */
  public Audited<S> after(Audited<S> known, JournalReader journal, long sequenceNr) {
    return new Replay<>(events, empty, Folding::after).from(known, journal, sequenceNr);
  }

  /** The base that {@link #upTo} computes. */
  public StoredSnapshot baseAt(JournalReader journal, String persistenceId, long sequenceNr) {
    return upTo(journal, persistenceId, sequenceNr).stored(states);
  }
}
