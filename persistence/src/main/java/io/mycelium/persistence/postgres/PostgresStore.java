package io.mycelium.persistence.postgres;

import io.mycelium.persistence.JournalCopies;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.RollbackGuard;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.sql.JournalSession;
import io.mycelium.persistence.sql.JournalSessions;
import io.mycelium.persistence.sql.SqlReader;
import io.mycelium.persistence.sql.SqlStore;
import io.mycelium.runtime.event.Openness;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The client of a journal in PostgreSQL. It connects on first use. */
final class PostgresStore extends SqlStore implements RemoteStore, RollbackGuard {
  private static final int PAGE = 500;
  private static final String NEWEST =
      """
      SELECT pg_is_in_recovery(), JOURNAL.has(?, ?), ordering, encode(digest, 'hex')
      FROM JOURNAL.head LEFT JOIN JOURNAL.events USING (ordering)""";
  private static final String OPEN =
      "SELECT ordering, ARRAY(SELECT persistence_id FROM JOURNAL.open) FROM JOURNAL.head";

  private final JournalSessions sessions;
  private final AtomicReference<Mark> mark;

  /** The open entities as of an index. */
  private record Open(long index, Set<String> ids) {}

  private PostgresStore(
      JournalSettings limits, JournalSessions sessions, AtomicReference<Mark> mark) {
    super(limits, sessions, sessions);
    this.sessions = sessions;
    this.mark = mark;
  }

  static PostgresStore open(
      PostgresAddress address, JournalSettings limits, Supplier<String> password) {
    AtomicReference<Mark> mark = new AtomicReference<>(Mark.START);
    PostgresDialect dialect = new PostgresDialect(address, password, mark);
    return new PostgresStore(limits, new JournalSessions(dialect, System::nanoTime), mark);
  }

  static JournalReader reader(PostgresSettings settings) {
    var dialect =
        new PostgresDialect(
            settings.address(), settings::password, new AtomicReference<>(Mark.START));
    return new SqlReader(new JournalSessions(dialect, System::nanoTime));
  }

  @Override
  public long head() {
    return sessions.call(
        "find the last index",
        session -> session.first(Long.class, 0L, "SELECT ordering FROM JOURNAL.head"));
  }

  @Override
  public long export(BiConsumer<StoredRow, Openness> action) {
    Open open = sessions.call("list open entities", PostgresStore::openEntities);
    long after = 0;
    List<StoredRow> page;
    do {
      page = reader().eventsAfter(after, PAGE);
      for (StoredRow row : page) {
        after = row.ordering();
        if (after <= open.index()) {
          action.accept(
              row, open.ids().contains(row.persistenceId()) ? Openness.OPENED : Openness.UNCHANGED);
        }
      }
    } while (page.size() == PAGE && after < open.index());
    return open.index();
  }

  private static Open openEntities(JournalSession session) throws SQLException {
    try (ResultSet row = session.prepared(OPEN).executeQuery()) {
      row.next();
      return new Open(row.getLong(1), Set.of((String[]) row.getArray(2).getArray()));
    }
  }

  @Override
  public void importFrom(JournalStore source, long lastIndex, Consumer<String> progress) {
    new PostgresImport(source, sessions, progress).run(head(), lastIndex);
    JournalCopies.snapshots(source, this, progress);
  }

  @Override
  public Optional<RollbackGuard> guard() {
    return Optional.of(this);
  }

  @Override
  public Mark mark() {
    return mark.get();
  }

  @Override
  public void demand(Mark seen) {
    mark.set(seen);
  }

  @Override
  public boolean advance() {
    Mark seen = mark.get();
    Optional<Mark> newest = sessions.call("find the last event", session -> newest(session, seen));
    // An append may have marked a later event meanwhile, which this check has not covered.
    newest.ifPresent(next -> mark.compareAndSet(seen, next));
    return newest.isPresent();
  }

  private static Optional<Mark> newest(JournalSession session, Mark seen) throws SQLException {
    byte[] digest = HexFormat.of().parseHex(seen.digest());
    try (ResultSet row = session.bound(NEWEST, seen.index(), digest).executeQuery()) {
      if (!row.next() || row.getBoolean(1)) {
        throw new SQLException("the server is a standby");
      }
      return row.getBoolean(2)
          ? Optional.of(new Mark(row.getLong(3), Objects.requireNonNullElse(row.getString(4), "")))
          : Optional.empty();
    }
  }
}
