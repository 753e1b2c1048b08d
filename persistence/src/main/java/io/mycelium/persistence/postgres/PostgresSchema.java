package io.mycelium.persistence.postgres;

import io.mycelium.persistence.JournalSpace;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.sql.JournalSession;
import io.mycelium.persistence.sql.JournalSessions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The schema of a journal. Its database must exist. */
final class PostgresSchema implements JournalSpace {
  private static final int VERSION = 1;
  private static final int OLDEST_SERVER = 13;
  private static final String UNDEFINED_TABLE = "42P01";
  private static final String TABLES =
      """
      SELECT relname FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
      WHERE nspname = ? AND relkind IN ('r', 'p', 'v') ORDER BY 1""";

  /** An ordinary user can't see which standby is synchronous, but sees its own commits wait. */
  private static final String FOLLOWED =
      """
      SELECT EXISTS (SELECT FROM pg_stat_replication) AND NOT EXISTS (SELECT FROM pg_stat_activity
        WHERE wait_event = 'SyncRep' AND query_start < now() - interval '5 s')""";

  private static final String CLAIM =
      "UPDATE JOURNAL.state SET fleet = ?, complete = ? WHERE coalesce(fleet, ?) = ? AND (? OR NOT complete)";

  private final PostgresSettings settings;
  private final PostgresAddress address;
  private final Connector connector;

  PostgresSchema(PostgresSettings settings) {
    this.settings = settings;
    this.address = settings.address();
    this.connector = new Connector(address);
  }

  static JournalSession session(Connection connection, PostgresAddress address) {
    return new JournalSession(connection, '"' + address.schema() + '"');
  }

  /** Fails unless the schema has a journal of this program's version. */
  static void requireVersion(JournalSession session) throws SQLException {
    int version;
    try {
      version = session.first(Integer.class, 0, "SELECT version FROM JOURNAL.state");
    } catch (SQLException e) {
      throw UNDEFINED_TABLE.equals(e.getSQLState())
          ? new SQLException("it holds no journal; correct the address, or restore a backup", e)
          : e;
    }
    if (version != VERSION) {
      throw new SQLException(
          "it has schema version %d, this program uses %d; use the program that wrote it, or an empty schema"
              .formatted(version, VERSION));
    }
  }

  @Override
  public Optional<Owner> inspect() {
    return call("be opened", session -> hasTables(session) ? owner(session) : Optional.empty());
  }

  private boolean hasTables(JournalSession session) throws SQLException {
    requireServer(session);
    List<String> tables = new ArrayList<>();
    try (ResultSet rows = session.bound(TABLES, address.schema()).executeQuery()) {
      while (rows.next()) {
        tables.add(rows.getString(1));
      }
    }
    if (tables.containsAll(List.of("state", "events"))) {
      requireVersion(session);
    } else if (!tables.isEmpty()) {
      throw refusal(
          "is not empty: it has the table %s; name an empty one with ?schema=NAME in the address"
              .formatted(tables.getFirst()));
    }
    return !tables.isEmpty();
  }

  private void requireServer(JournalSession session) throws SQLException {
    int major = Integer.parseInt(setting(session, "server_version_num")) / 10_000;
    if (major < OLDEST_SERVER) {
      throw refusal("is on PostgreSQL %d; use %d or later".formatted(major, OLDEST_SERVER));
    }
    String encoding = setting(session, "server_encoding");
    if (!encoding.equals("UTF8")) {
      throw refusal(
          "has the encoding %s; use a database from 'createdb --encoding UTF8 --template template0'"
              .formatted(encoding));
    }
    String isolation = setting(session, "default_transaction_isolation");
    if (!isolation.startsWith("read ")) {
      throw refusal(
          "has the isolation level '%s'; run: ALTER ROLE CURRENT_USER SET default_transaction_isolation = 'read committed'"
              .formatted(isolation));
    }
  }

  private static String setting(JournalSession session, String name) throws SQLException {
    return session.first(String.class, "", "SELECT current_setting(?)", name);
  }

  private static Optional<Owner> owner(JournalSession session) throws SQLException {
    try (ResultSet row =
        session
            .prepared("SELECT fleet, complete FROM JOURNAL.state WHERE fleet IS NOT NULL")
            .executeQuery()) {
      return row.next()
          ? Optional.of(new Owner(row.getString(1), row.getBoolean(2)))
          : Optional.empty();
    }
  }

  @Override
  public String init() {
    return "%s %s, in schema %s"
        .formatted(
            address,
            createTables() ? "is initialized" : "was initialized already",
            address.schema());
  }

  @Override
  public boolean createTables() {
    return call("be opened", session -> !hasTables(session))
        && call("get its tables", this::create);
  }

  private boolean create(JournalSession session) throws SQLException {
    // IF NOT EXISTS would need the right to create schemas.
    String exists = "SELECT true FROM pg_namespace WHERE nspname = ?";
    String schema =
        session.first(Boolean.class, false, exists, address.schema())
            ? ""
            : "CREATE SCHEMA \"%s\";".formatted(address.schema());
    try {
      // Statements that are sent together are one transaction.
      session.prepared(schema + script()).execute();
      return true;
    } catch (SQLException e) {
      if ("42501".equals(e.getSQLState())) {
        throw refusal(
            "can't be created by user '%s'; let the database's owner run: %s"
                .formatted(
                    address.user(),
                    (schema.isEmpty()
                            ? "GRANT ALL ON SCHEMA \"%s\" TO \"%s\""
                            : "CREATE SCHEMA \"%s\" AUTHORIZATION \"%s\"")
                        .formatted(address.schema(), address.user())));
      }
      if ("23505".equals(e.getSQLState()) && hasTables(session)) {
        // Another command has created them meanwhile.
        return false;
      }
      throw e;
    }
  }

  private static String script() {
    try (InputStream in =
        Objects.requireNonNull(PostgresSchema.class.getResourceAsStream("schema.sql"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void claim(Owner owner) {
    String fleet = owner.fleet();
    int changed =
        call(
            "be claimed",
            session ->
                session
                    .bound(CLAIM, fleet, owner.complete(), fleet, fleet, owner.complete())
                    .executeUpdate());
    if (changed == 0) {
      throw refusal(
          "holds the journal of fleet %s; choose an empty schema"
              .formatted(inspect().orElseThrow().fleet()));
    }
  }

  @Override
  public Health health() {
    return call(
        "show its settings",
        session -> {
          Map<String, String> values = new TreeMap<>();
          for (String name : PostgresHealth.SETTINGS) {
            values.put(name, setting(session, name));
          }
          return PostgresHealth.judge(
              address.toString(), values, session.first(Boolean.class, false, FOLLOWED));
        });
  }

  /** Each call has a connection of its own, since one could be dropped during a long copy. */
  private <T> T call(String what, JournalSessions.SqlWork<T> work) {
    try (JournalSession session = session(connector.connect(settings.password()), address)) {
      return work.on(session);
    } catch (SQLException e) {
      throw PostgresDialect.unavailable(address, what, e);
    }
  }

  private JournalUnavailableException refusal(String why) {
    return new JournalUnavailableException(
        "schema %s of %s %s".formatted(address.schema(), address, why));
  }

  @Override
  public void close() {}
}
