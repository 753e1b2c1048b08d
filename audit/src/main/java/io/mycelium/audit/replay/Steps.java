package io.mycelium.audit.replay;

import io.mycelium.actors.event.EntityType;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.runtime.event.Folding;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads the log up to a time for a {@link Trail}, and collects its sentences and notes. */
record Steps(
    History history,
    Instant time,
    BiConsumer<Recorded<?, ?>, String> sentences,
    Consumer<String> notes) {
  /** Shows an entity's events to a visitor, and returns its state. */
  <E, S extends Folding<E, S>> S replay(
      EntityType<?, E, S> type, String id, Consumer<Recorded<E, S>> visitor) {
    return history.replay(Kind.of(type), id, time, visitor);
  }

  /** Adds the step of one event. */
  void add(Recorded<?, ?> event, String sentence) {
    sentences.accept(event, sentence);
  }

  /** Notes how many events were left out, if any were. */
  void omitted(long events) {
    if (events > 0) {
      notes.accept("%d earlier events are left out; --at shows an earlier time.".formatted(events));
    }
  }

  /** Adds the first and the last {@code limit} of the shown events, and returns the state. */
  <E, S extends Folding<E, S>> S addFirstAndLast(
      EntityType<?, E, S> type,
      String id,
      int limit,
      Predicate<E> shown,
      Function<Recorded<E, S>, String> sentence) {
    List<Recorded<E, S>> kept = new ArrayList<>();
    S state =
        replay(
            type,
            id,
            each -> {
              if (shown.test(each.event())) {
                kept.add(each);
              }
              if (kept.size() > limit + 1) {
                kept.remove(1);
                notes.accept(
                    "Earlier events of " + id + " are left out; --at shows an earlier time.");
              }
            });
    kept.forEach(each -> add(each, sentence.apply(each)));
    return state;
  }
}
