package io.mycelium.node.problem;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Reads the start of a problem from the last events of its entity, so that all members name the
 * same time. Each event is read once. Thread-safe; calls block.
 */
public final class Onsets {
  private static final int PAGE = 200;
  private static final int MAX_KNOWN = 16_384;

  private final JournalReader journal;
  private final Map<String, Faults> faults = new ConcurrentHashMap<>();
  private final Map<String, Known> known = new ConcurrentHashMap<>();

  /** The effect of an event on a problem. */
  public enum Mark {
    /** The event says nothing about the problem. */
    NONE,
    /** The problem begins with the event, unless it lasted already. */
    FAULT,
    /** The problem begins anew with the event. */
    FIRST,
    /** The problem ends with the event. */
    CURE
  }

  /** The start according to the events up to a sequence number. */
  private record Known(long through, Optional<Instant> start) {}

  private record Faults(long through, List<Instant> times) {}

  /** Reads this journal. */
  public Onsets(JournalReader journal) {
    this.journal = journal;
  }

  /**
   * The time of the event with which a lasting problem began.
   *
   * @param entity a persistence id
   * @param aspect differs for each function {@code marks} that is used with this entity
   */
  <E> Optional<Instant> of(
      String entity, String aspect, EventCodec<E> events, Function<E, Mark> marks) {
    String key = entity + " " + aspect;
    Known before = known.getOrDefault(key, new Known(0, Optional.empty()));
    long last = journal.last(entity).map(StoredRow::sequenceNr).orElse(0L);
    Optional<Instant> start =
        scan(entity, before, last, event -> marks.apply(events.decode(event.payload())));
    if (known.size() >= MAX_KNOWN) {
      known.clear();
    }
    known.put(key, new Known(last, start));
    return start;
  }

  /** The times of the faults since the last cure among an entity's latest events, newest first. */
  <E> List<Instant> faults(
      String entity, String aspect, EventCodec<E> events, Function<E, Mark> marks) {
    String key = entity + " " + aspect;
    long last = journal.last(entity).map(StoredRow::sequenceNr).orElse(0L);
    Faults before = faults.get(key);
    if (before != null && before.through() == last) {
      return before.times();
    }
    List<Instant> times =
        journal.envelopes(entity, Math.max(1, last - PAGE + 1), last, PAGE).reversed().stream()
            .map(
                event ->
                    Map.entry(marks.apply(events.decode(event.payload())), event.time().wall()))
            .takeWhile(event -> event.getKey() != Mark.CURE)
            .filter(event -> event.getKey() != Mark.NONE)
            .map(Map.Entry::getValue)
            .toList();
    if (faults.size() >= MAX_KNOWN) {
      faults.clear();
    }
    faults.put(key, new Faults(last, times));
    return times;
  }

  private Optional<Instant> scan(
      String entity, Known before, long last, Function<Envelope, Mark> marks) {
    Instant fault = null;
    for (long to = last; to > before.through(); to -= PAGE) {
      long from = Math.max(before.through(), to - PAGE) + 1;
      List<Envelope> page = journal.envelopes(entity, from, to, PAGE);
      if (page.isEmpty()) {
        // The earlier events are sealed.
        break;
      }
      for (Envelope event : page.reversed()) {
        Mark mark = marks.apply(event);
        if (mark == Mark.FAULT || mark == Mark.FIRST) {
          fault = event.time().wall();
        }
        if (mark == Mark.CURE || mark == Mark.FIRST) {
          return Optional.ofNullable(fault);
        }
      }
    }
    return before.start().isPresent() ? before.start() : Optional.ofNullable(fault);
  }
}
