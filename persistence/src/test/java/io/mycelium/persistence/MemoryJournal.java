package io.mycelium.persistence;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Payload;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A journal in memory for the tests of all modules. It has no archived or open entities. */
public class MemoryJournal implements JournalReader {
  private final List<StoredRow> feed = new ArrayList<>();
  private final NavigableMap<String, List<StoredRow>> entities = new TreeMap<>();
  private long read;

  /** Adds the next event to the hash chain of an entity. */
  public final void append(String id, Instant at, Cause cause, Payload event) {
    List<StoredRow> rows = entities.computeIfAbsent(id, _ -> new ArrayList<>());
    Audited<String> head =
        rows.isEmpty() ? Audited.empty(id, "") : Audited.at(rows.getLast().envelope(), "");
    Envelope sealed = head.seal(event, new HybridTime(at.toEpochMilli(), feed.size()), 1, cause);
    rows.add(
        new StoredRow(
            feed.size() + 1L,
            id,
            sealed.sequenceNr(),
            AuditSerializer.ID,
            "",
            sealed.previous().bytes(),
            sealed.digest().bytes(),
            sealed.encoded()));
    feed.add(rows.getLast());
  }

  /** Drops one event from an entity but not from the feed, as if somebody had changed the store. */
  public final void drop(String id, long sequenceNr) {
    Objects.requireNonNull(entities.get(id)).removeIf(row -> row.sequenceNr() == sequenceNr);
  }

  /** The number of rows that were read since the last call. */
  public final long rowsRead() {
    long rows = read;
    read = 0;
    return rows;
  }

  /** The number of events that were appended. */
  public final int size() {
    return feed.size();
  }

  private List<StoredRow> counted(Stream<StoredRow> rows, int limit) {
    List<StoredRow> page = rows.limit(limit).toList();
    read += page.size();
    return page;
  }

  @Override
  public List<StoredRow> events(String id, long from, long to, int limit) {
    return counted(
        entities.getOrDefault(id, List.of()).stream()
            .filter(row -> row.sequenceNr() >= from && row.sequenceNr() <= to),
        limit);
  }

  @Override
  public List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
    return counted(
        feed.subList(Math.clamp(ordering, 0, feed.size()), feed.size()).stream()
            .filter(row -> row.persistenceId().startsWith(idPrefix)),
        limit);
  }

  @Override
  public Optional<StoredRow> last(String id) {
    read++;
    return entities.getOrDefault(id, List.of()).reversed().stream().findFirst();
  }

  @Override
  public long lastIndex() {
    return feed.size();
  }

  @Override
  public List<String> persistenceIds(String prefix, String after, int limit) {
    return entities.tailMap(after, false).keySet().stream()
        .filter(id -> id.startsWith(prefix))
        .limit(limit)
        .toList();
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    return List.of();
  }

  @Override
  public Optional<Stub> stub(String persistenceId) {
    return Optional.empty();
  }

  @Override
  public List<Stub> stubs(String prefix, String after, int limit) {
    return List.of();
  }

  @Override
  public void check() {}

  @Override
  public long nanos() {
    return 0;
  }

  @Override
  public void close() {}
}
