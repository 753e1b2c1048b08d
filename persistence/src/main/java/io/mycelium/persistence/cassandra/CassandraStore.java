package io.mycelium.persistence.cassandra;

import io.mycelium.persistence.Done;
import io.mycelium.persistence.EventRemoval;
import io.mycelium.persistence.EventStore;
import io.mycelium.persistence.FeedReservations;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.SnapshotStore;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import io.mycelium.runtime.event.Openness;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** The client of a journal in Cassandra. It connects on first use. */
public final class CassandraStore implements RemoteStore, EventStore {
  private static final int EXPORT_PAGE = 500;

  private final Cql cql;
  private final CassandraReader reader;
  private final Appender appender;
  private final EventTable events;
  private final EntityLists lists;
  private final SnapshotTables snapshots;

  /** A client with these limits. */
  public CassandraStore(CassandraSettings where, JournalSettings limits) {
    this(where, limits, where::password);
  }

  /** The same; {@code password} gives the current password for each new connection. */
  public CassandraStore(
      CassandraSettings where, JournalSettings limits, Supplier<String> password) {
    this.cql =
        new Cql(where, limits.timeout(), () -> Sessions.contactPoints(where.address()), password);
    this.reader = new CassandraReader(cql);
    this.appender = new Appender(cql, limits);
    this.events = new EventTable(cql);
    this.lists = new EntityLists(cql);
    this.snapshots = new SnapshotTables(cql);
  }

  @Override
  public JournalReader reader() {
    return reader;
  }

  @Override
  public EventStore events() {
    return this;
  }

  @Override
  public Optional<FeedReservations> reservations() {
    return Optional.of(appender);
  }

  @Override
  public EventRemoval removal() {
    return new CassandraRemoval(this);
  }

  @Override
  public SnapshotStore snapshots() {
    return snapshots;
  }

  @Override
  public SharedRecords records() {
    return new RecordTable(cql, InstantSource.system());
  }

  @Override
  public CompletableFuture<Done> append(List<NewEvent> added, Openness change) {
    return appender.append(added, change);
  }

  @Override
  public long highest(String persistenceId) {
    return tail(persistenceId).sequenceNr();
  }

  /** Whether an entity is open, after the list was corrected by its last event. */
  boolean isOpen(String id) {
    return lists.isOpen(id) && tail(id).closedAt() == 0;
  }

  private EventTable.Tail tail(String id) {
    EventTable.Tail tail = events.tail(id);
    if (tail.closedAt() > 0 && lists.isOpen(id)) {
      // The entity's writer died after the closing event and before it updated the list.
      Cql.await(lists.close(id, tail.closedAt()));
    }
    return tail;
  }

  @Override
  public boolean archive(Stub stub) {
    String id = stub.persistenceId();
    EventTable.Tail tail = tail(id);
    if (tail.sequenceNr() != stub.sequenceNr() || (!tail.archived() && lists.isOpen(id))) {
      return false;
    }
    return replace(tail.archived() ? Cql.await(events.stub(id)).orElse(stub) : stub);
  }

  /** Stores the stub and deletes the entity's other rows, unless an event follows the stub's. */
  boolean replace(Stub stub) {
    String id = stub.persistenceId();
    Cql.await(lists.add(EntityLists.ARCHIVED, id));
    if (!events.archive(stub)) {
      return false;
    }
    snapshots.delete(id, SnapshotSelectionCriteria.latest());
    Cql.await(lists.remove(EntityLists.LIVE, id));
    return true;
  }

  @Override
  public long head() {
    return new FeedTable(cql).head();
  }

  @Override
  public void importFrom(JournalStore source, long lastIndex, Consumer<String> progress) {
    new CassandraImport(source, this, progress).run(lastIndex);
  }

  @Override
  public long export(BiConsumer<StoredRow, Openness> action) {
    FeedReader feed = new FeedReader(cql);
    long head = feed.head();
    long after = 0;
    List<EventTable.Event> page;
    do {
      page = feed.after(after, "", EXPORT_PAGE);
      for (EventTable.Event event : page) {
        after = event.row().ordering();
        if (after <= head) {
          action.accept(event.row(), event.change());
        }
      }
    } while (page.size() == EXPORT_PAGE && after < head);
    return head;
  }

  Cql cql() {
    return cql;
  }

  @Override
  public void close() {
    appender.close();
    cql.close();
  }
}
