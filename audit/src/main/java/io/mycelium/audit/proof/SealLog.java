package io.mycelium.audit.proof;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.EventFormatException;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.persistence.EventStore;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.event.Openness;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the entity that records the sealed files. Thread-safe; calls block. */
public final class SealLog {
  /** The persistence id. */
  public static final String ID = "Seal|log";

  /** The codec of its events. */
  public static final EventCodec<SealEvent> EVENTS = EventCodec.of(SealEvent.class);

  private static final Logger LOG = LoggerFactory.getLogger(SealLog.class);
  private static final int PAGE = 200;
  private static final Cause CAUSE = Cause.of("core:journal", "seal");

  private final JournalReader store;
  private State state = new State(List.of(), 0, Audited.empty(ID, ""));

  /**
   * The log up to an event.
   *
   * @param seals the oldest first
   * @param freedIndex the index up to which the removal of events has ended
   */
  public record State(List<Seal> seals, long freedIndex, Audited<String> head) {
    /** The index of the last sealed event; 0 for none. */
    public long sealedIndex() {
      return seals.isEmpty() ? 0 : seals.getLast().lastIndex();
    }

    /** The seals whose events have yet to leave the journal. */
    public List<Seal> unfreed() {
      return seals.stream().filter(seal -> seal.lastIndex() > freedIndex).toList();
    }

    /** The latest time of a sealed event. */
    public Instant sealedTime() {
      return seals.isEmpty() ? Instant.MIN : seals.getLast().latest();
    }

    /** The latest genuine seal with at most this many leaves, from which a tree can go on. */
    Optional<Seal> upTo(long leaves, FleetTrust trust) {
      return seals.reversed().stream()
          .filter(seal -> seal.leaves() <= leaves && seal.signedIn(trust))
          .findFirst();
    }
  }

  /** A log that has read nothing yet. */
  public SealLog(JournalReader store) {
    this.store = store;
  }

  /** The index of a store's last sealed event, from one read; 0 for none. */
  public static long sealedIndex(JournalReader store) {
    return store
        .last(ID)
        .map(
            row ->
                switch (EVENTS.decode(row.envelope().payload())) {
                  case Seal seal -> seal.lastIndex();
                  case SealEvent.Freed freed -> freed.lastIndex();
                })
        .orElse(0L);
  }

  /** Reads the events since the last call. */
  public synchronized State current() {
    List<StoredRow> page;
    do {
      page = store.events(ID, state.head().sequenceNr() + 1, Long.MAX_VALUE, PAGE);
      try {
        page.forEach(this::add);
      } catch (EventFormatException e) {
        // Verification names the event.
        LOG.debug("the log of seals is not readable after event {}", state.head().sequenceNr(), e);
        break;
      }
    } while (page.size() == PAGE);
    return state;
  }

  private void add(StoredRow row) {
    Audited<String> head = Audited.at(row.envelope(), "");
    state =
        switch (EVENTS.decode(row.envelope().payload())) {
          case Seal seal -> new State(with(seal), state.freedIndex(), head);
          case SealEvent.Freed freed -> new State(state.seals(), freed.lastIndex(), head);
        };
  }

  /** A second seal of a range that is not freed yet replaces the first. */
  private List<Seal> with(Seal seal) {
    List<Seal> seals = new ArrayList<>(state.seals());
    for (int at = seals.size() - 1;
        at >= 0 && seals.get(at).lastIndex() > state.freedIndex();
        at--) {
      if (seals.get(at).lastIndex() == seal.lastIndex()) {
        seals.set(at, seal);
        return List.copyOf(seals);
      }
    }
    seals.add(seal);
    return List.copyOf(seals);
  }

  /** Appends an event, unless another node has appended one after this state. */
  public State append(State after, SealEvent event, EventStore events, Instant now) {
    Envelope next =
        after
            .head()
            .seal(EVENTS.encode(event), HybridTime.next(now, after.head().time()), 1, CAUSE);
    var _ = events.append(List.of(NewEvent.sealed(next, "envelope")), Openness.UNCHANGED).join();
    return current();
  }
}
