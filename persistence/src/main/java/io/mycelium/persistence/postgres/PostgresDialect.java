package io.mycelium.persistence.postgres;

import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.RollbackGuard;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.sql.JournalSession;
import io.mycelium.persistence.sql.SqlDialect;
import io.mycelium.runtime.event.Openness;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Talks to PostgreSQL, and remembers the newest event that it must have. */
final class PostgresDialect implements SqlDialect {
  private static final String LOCK_TIMEOUT = "55P03";
  private static final String TAKE_TURN = "SELECT JOURNAL.take_turn()";
  private static final String APPEND = "SELECT JOURNAL.append(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)";

  private final PostgresAddress address;
  private final Connector connector;
  private final Supplier<String> password;
  private final AtomicReference<RollbackGuard.Mark> mark;

  /** A dialect whose appends demand the marked event, and mark their last one. */
  PostgresDialect(
      PostgresAddress address,
      Supplier<String> password,
      AtomicReference<RollbackGuard.Mark> mark) {
    this.address = address;
    this.connector = new Connector(address);
    this.password = password;
    this.mark = mark;
  }

  @Override
  public JournalSession connect() throws SQLException {
    JournalSession session = PostgresSchema.session(connector.connect(password.get()), address);
    try {
      PostgresSchema.requireVersion(session);
      return session;
    } catch (SQLException e) {
      session.close();
      throw e;
    }
  }

  @Override
  public void append(JournalSession session, List<NewEvent> events, Map<String, Openness> changes)
      throws SQLException {
    List<StoredRow> rows = events.stream().map(NewEvent::row).toList();
    RollbackGuard.Mark seen = mark.get();
    Stream<Object> before =
        Stream.of(
            seen.index(),
            HexFormat.of().parseHex(seen.digest()),
            having(changes, Openness.OPENED),
            having(changes, Openness.CLOSED),
            rows.stream()
                .map(row -> row.isSealed() && row.sequenceNr() > 1)
                .toArray(Boolean[]::new));
    long last =
        session.first(Long.class, 0L, APPEND, Stream.concat(before, columns(rows)).toArray());
    requireReplicated(session.prepared(APPEND));
    mark.accumulateAndGet(
        new RollbackGuard.Mark(last, HexFormat.of().formatHex(rows.getLast().digest())),
        BinaryOperator.maxBy(Comparator.comparingLong(RollbackGuard.Mark::index)));
  }

  private static String[] having(Map<String, Openness> changes, Openness wanted) {
    return changes.keySet().stream().filter(id -> changes.get(id) == wanted).toArray(String[]::new);
  }

  /** An array for each column of the table of events but the first. */
  static Stream<Object> columns(List<StoredRow> rows) {
    return Stream.of(
        rows.stream().map(StoredRow::persistenceId).toArray(String[]::new),
        rows.stream().mapToLong(StoredRow::sequenceNr).toArray(),
        rows.stream().mapToInt(StoredRow::serializer).toArray(),
        rows.stream().map(StoredRow::manifest).toArray(String[]::new),
        rows.stream().map(StoredRow::previous).toArray(byte[][]::new),
        rows.stream().map(StoredRow::digest).toArray(byte[][]::new),
        rows.stream().map(StoredRow::bytes).toArray(byte[][]::new));
  }

  /** If somebody cancels the wait for the standby, the commit succeeds with only a warning. */
  private static void requireReplicated(Statement written) throws SQLException {
    for (SQLWarning each = written.getWarnings(); each != null; each = each.getNextWarning()) {
      if ("01000".equals(each.getSQLState())) {
        throw new SQLException(each.getMessage(), each);
      }
    }
  }

  /**
   * A commit is visible before the standby has it if a restart or a cancellation has ended its
   * wait. A new commit waits for all before it.
   */
  @Override
  public void force(JournalSession session) throws SQLException {
    var _ = session.first(Long.class, 0L, TAKE_TURN);
    requireReplicated(session.prepared(TAKE_TURN));
  }

  @Override
  public JournalUnavailableException unavailable(String what, SQLException failure) {
    return unavailable(address, what, failure);
  }

  static JournalUnavailableException unavailable(
      PostgresAddress address, String what, SQLException failure) {
    String why =
        LOCK_TIMEOUT.equals(failure.getSQLState())
            ? "an earlier write has not ended; check the synchronous standby, and pg_stat_activity"
            : Connector.words(failure);
    return new JournalUnavailableException(
        "%s could not %s: %s".formatted(address, what, why), failure);
  }

  @Override
  public int maxSessions() {
    // The writer has a pool of its own, and uses one session.
    return address.connections() - 1;
  }
}
