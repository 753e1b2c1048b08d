package io.mycelium.node.api.entity;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.audit.retention.Retained;
import io.mycelium.persistence.JournalReader;
import io.mycelium.runtime.event.Folding;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;

/** Reads from the journal which entities of one type exist, without starting them. Blocks. */
public record EntityNames(JournalReader journal, EntityTypeKey<?> key) {
  private static final int PAGE = 1_000;

  public boolean has(String name) {
    return first(name).isPresent();
  }

  /** An entity's first event. */
  public Optional<Envelope> first(String name) {
    return EntityClient.reading(() -> journal.envelopes(prefix() + name, 1, 1, 1)).stream()
        .findFirst();
  }

  /** An entity's state, from its base and its events. */
  public <E, S extends Folding<E, S>> S replay(String name, EventCodec<E> events, S empty) {
    return EntityClient.reading(
        () -> {
          Audited<S> start = Retained.start(journal, prefix() + name, empty);
          AtomicReference<S> state = new AtomicReference<>(start.state());
          journal.forEach(
              prefix() + name,
              start.sequenceNr() + 1,
              row ->
                  state.updateAndGet(
                      before -> before.after(events.decode(row.envelope().payload()))));
          return Objects.requireNonNull(state.get());
        });
  }

  public List<String> open() {
    return names(after -> journal.openIds(prefix(), after, PAGE));
  }

  public List<String> startingWith(String start) {
    return names(after -> journal.persistenceIds(prefix() + start, after, PAGE));
  }

  public List<String> all() {
    return startingWith("");
  }

  private List<String> names(Function<String, List<String>> pageAfter) {
    return EntityClient.reading(
        () ->
            Stream.iterate(
                    pageAfter.apply(prefix()),
                    page -> !page.isEmpty(),
                    page -> page.size() < PAGE ? List.of() : pageAfter.apply(page.getLast()))
                .flatMap(List::stream)
                .map(id -> id.substring(prefix().length()))
                .sorted()
                .toList());
  }

  public String prefix() {
    return key.name() + PersistenceId.DefaultSeparator();
  }
}
