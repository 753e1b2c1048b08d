package io.mycelium.persistence;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.StoredSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a journal, whichever store holds it. The methods block, and throw {@link
 * JournalUnavailableException} if the store does not answer.
 */
public interface JournalReader extends AutoCloseable {
  /** The most rows of one answer. */
  int MAX_LIMIT = 10_000;

  /** One of the two reads of the feed, {@link #eventsAfter} or {@link #follow}. */
  @FunctionalInterface
  interface Feed {
    List<StoredRow> after(long ordering, String idPrefix, int limit);
  }

  /** The rows of one entity, both ends included, at most {@code limit}. */
  List<StoredRow> events(String persistenceId, long from, long to, int limit);

  /**
   * The feed: the rows after an index, at most {@code limit}. Indexes grow and may have gaps. A
   * reader that continues after the last index it saw misses nothing.
   */
  default List<StoredRow> eventsAfter(long ordering, int limit) {
    return eventsAfter(ordering, "", limit);
  }

  /** The feed, restricted to entities whose id has this prefix. */
  List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit);

  /**
   * The same for a reader that builds on the events, and does not check the store. The rows may
   * come from a recent read by another such reader; see {@link SharedFeed}.
   */
  default List<StoredRow> follow(long ordering, String idPrefix, int limit) {
    return eventsAfter(ordering, idPrefix, limit);
  }

  /** An index that the feed has reached: the newest, or 0 if the store can't tell cheaply. */
  default long lastIndex() {
    return 0;
  }

  /** The ids with this prefix, sorted, those after {@code after}, at most {@code limit}. */
  List<String> persistenceIds(String prefix, String after, int limit);

  /** Like {@link #persistenceIds}, but only for entities that have open work. */
  List<String> openIds(String prefix, String after, int limit);

  /** All open ids with one of these prefixes, of which none begins with another. */
  default List<String> allOpenIds(SortedSet<String> prefixes) {
    return prefixes.stream()
        .flatMap(prefix -> allIds(after -> openIds(prefix, after, MAX_LIMIT)))
        .toList();
  }

  /** The ids of all pages, each of which has {@link #MAX_LIMIT} unless it is the last. */
  static Stream<String> allIds(Function<String, List<String>> pageAfter) {
    return Stream.iterate(
            pageAfter.apply(""),
            page -> !page.isEmpty(),
            page -> page.size() < MAX_LIMIT ? List.of() : pageAfter.apply(page.getLast()))
        .flatMap(List::stream);
  }

  /** The stub of an archived entity. Such an entity has no rows and is in no list of ids. */
  Optional<Stub> stub(String persistenceId);

  /** Those of these entities that have a {@link #stub}. */
  default List<String> archivedAmong(List<String> persistenceIds) {
    return persistenceIds.stream().filter(id -> stub(id).isPresent()).toList();
  }

  /** The stubs of the entities with this id prefix, sorted by id, those after {@code after}. */
  List<Stub> stubs(String prefix, String after, int limit);

  /** The state of an entity after its removed events; see {@link BaseSnapshots}. */
  default Optional<StoredSnapshot> base(String persistenceId) {
    return Optional.empty();
  }

  /** The newest row of an entity. */
  default Optional<StoredRow> last(String persistenceId) {
    AtomicReference<@Nullable StoredRow> last = new AtomicReference<>();
    forEach(persistenceId, 1, last::set);
    return Optional.ofNullable(last.get());
  }

  /** The row of the same entity before this one. */
  default Optional<StoredRow> before(StoredRow row) {
    long number = row.sequenceNr() - 1;
    return events(row.persistenceId(), number, number, 1).stream()
        .filter(before -> before.ordering() < row.ordering())
        .findFirst();
  }

  /**
   * Passes every row of one entity from {@code from} on to the action, in order. Fails at removed
   * events, since the caller would compute a wrong state without the entity's {@link #base}.
   */
  default void forEach(String persistenceId, long from, Consumer<StoredRow> action) {
    int page = 500;
    long next = from;
    List<StoredRow> rows;
    do {
      rows = events(persistenceId, next, Long.MAX_VALUE, page);
      for (StoredRow row : rows) {
        if (row.sequenceNr() > Math.max(1, next)) {
          throw new JournalUnavailableException(
              "event %d of %s is not in the journal".formatted(next, persistenceId));
        }
        action.accept(row);
        next = row.sequenceNr() + 1;
      }
    } while (rows.size() == page);
  }

  /** All rows of a few short entities, each entity's in order. Fails as {@link #forEach} does. */
  default List<StoredRow> eventsOfAll(List<String> persistenceIds) {
    List<StoredRow> rows = new ArrayList<>();
    persistenceIds.forEach(id -> forEach(id, 1, rows::add));
    return rows;
  }

  /** The envelopes of one entity, both ends included, at most {@code limit}. */
  default List<Envelope> envelopes(String persistenceId, long from, long to, int limit) {
    return events(persistenceId, from, to, limit).stream().map(StoredRow::envelope).toList();
  }

  /** Waits until all rows read so far are durable; a store may show them slightly earlier. */
  default void awaitDurable() {}

  /** Checks that the store answers. */
  void check();

  /** A monotonic clock that pauses from a failed read until the next successful one. */
  long nanos();

  @Override
  void close();
}
