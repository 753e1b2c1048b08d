package io.mycelium.persistence.cassandra;

import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.persistence.AnsweringTime;
import io.mycelium.persistence.BaseSnapshots;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** Reads a journal in Cassandra. Closing it closes its connection. */
public final class CassandraReader implements JournalReader {
  private static final int ENTITIES_AT_ONCE = 8;

  private final Cql cql;
  private final EventTable events;
  private final FeedReader feed;
  private final EntityLists lists;
  private final AnsweringTime time = new AnsweringTime(System::nanoTime);

  CassandraReader(Cql cql) {
    this.cql = cql;
    this.events = new EventTable(cql);
    this.feed = new FeedReader(cql);
    this.lists = new EntityLists(cql);
  }

  /** A reader that connects on first use. */
  public static JournalReader open(CassandraSettings settings, Duration timeout) {
    return new CassandraReader(new Cql(settings, timeout));
  }

  @Override
  public List<StoredRow> events(String persistenceId, long from, long to, int limit) {
    return read(limit, () -> events.ofEntity(persistenceId, from, to, limit));
  }

  @Override
  public List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
    return read(
        limit,
        () -> feed.after(ordering, idPrefix, limit).stream().map(EventTable.Event::row).toList());
  }

  @Override
  public Optional<StoredSnapshot> base(String persistenceId) {
    String id = BaseSnapshots.idOf(persistenceId);
    return read(1, () -> new SnapshotTables(cql).latest(id, SnapshotSelectionCriteria.latest()))
        .map(BaseSnapshots::read);
  }

  @Override
  public Optional<StoredRow> last(String persistenceId) {
    long number = read(1, () -> events.tail(persistenceId)).sequenceNr();
    return events(persistenceId, number, number, 1).stream().findFirst();
  }

  @Override
  public long lastIndex() {
    return read(1, feed::lastIndex);
  }

  @Override
  public List<String> persistenceIds(String prefix, String after, int limit) {
    return read(limit, () -> lists.ids(EntityLists.LIVE, prefix, after, limit));
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    return read(limit, () -> lists.openIds(prefix, after, limit));
  }

  /** One range for all prefixes, since each range takes a query for each shard. */
  @Override
  public List<String> allOpenIds(SortedSet<String> prefixes) {
    String first = prefixes.getFirst();
    String last = prefixes.getLast();
    return JournalReader.allIds(
            after -> read(MAX_LIMIT, () -> lists.openIds(first, last, after, MAX_LIMIT)))
        .filter(id -> prefixes.stream().anyMatch(id::startsWith))
        .toList();
  }

  @Override
  public Optional<Stub> stub(String persistenceId) {
    return read(1, () -> Cql.await(events.stub(persistenceId)));
  }

  @Override
  public List<String> archivedAmong(List<String> persistenceIds) {
    return read(1, () -> Cql.await(Cql.all(persistenceIds.stream().map(events::stub).toList())))
        .stream()
        .flatMap(Optional::stream)
        .map(Stub::persistenceId)
        .toList();
  }

  /** Each entity is a partition, so several are read at a time. */
  @Override
  public List<StoredRow> eventsOfAll(List<String> persistenceIds) {
    return persistenceIds.stream()
        .gather(
            Gatherers.mapConcurrent(
                ENTITIES_AT_ONCE, id -> JournalReader.super.eventsOfAll(List.of(id))))
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public List<Stub> stubs(String prefix, String after, int limit) {
    return read(
        limit,
        () -> {
          List<Stub> stubs = new ArrayList<>();
          List<String> ids = lists.ids(EntityLists.ARCHIVED, prefix, after, limit);
          while (!ids.isEmpty()) {
            Cql.await(Cql.all(ids.stream().map(events::stub).toList()))
                .forEach(stub -> stub.ifPresent(stubs::add));
            int wanted = limit - stubs.size();
            ids =
                wanted == 0
                    ? List.of()
                    : lists.ids(EntityLists.ARCHIVED, prefix, ids.getLast(), wanted);
          }
          return stubs;
        });
  }

  @Override
  public void check() {
    var _ = read(1, () -> Keyspace.requireVersion(cql));
  }

  @Override
  public long nanos() {
    return time.nanos();
  }

  private <T> T read(int limit, Supplier<T> work) {
    if (limit < 1 || limit > MAX_LIMIT) {
      throw new IllegalArgumentException("limit %d is not 1 to %d".formatted(limit, MAX_LIMIT));
    }
    boolean answered = false;
    try {
      T result = work.get();
      answered = true;
      return result;
    } finally {
      time.asked(answered);
    }
  }

  @Override
  public void close() {
    cql.close();
  }
}
