package io.mycelium.persistence.sql;

import io.mycelium.actors.event.Envelope;
import io.mycelium.persistence.StoredRow;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The statements on the table of events. Rows are added and read, never changed. */
final class EventTable {
  private static final String COLUMNS =
      "ORDERING, PERSISTENCE_ID, SEQUENCE_NR, SERIALIZER, MANIFEST, PREVIOUS, DIGEST, ENCODED";
  // H2 stops at a limit only if ORDER BY names all columns of the index; MAX reads every row.
  private static final String OF_ENTITY =
      "SELECT "
          + COLUMNS
          + " FROM JOURNAL.EVENTS WHERE PERSISTENCE_ID = ? AND SEQUENCE_NR BETWEEN ? AND ?"
          + " ORDER BY PERSISTENCE_ID, SEQUENCE_NR LIMIT ?";
  private static final String OF_ENTITIES =
      "SELECT "
          + COLUMNS
          + " FROM JOURNAL.EVENTS WHERE PERSISTENCE_ID = ANY(?)"
          + " ORDER BY PERSISTENCE_ID, SEQUENCE_NR LIMIT ?";
  private static final String IN_ORDER =
      "SELECT "
          + COLUMNS
          + " FROM JOURNAL.EVENTS"
          + " WHERE ORDERING > ? AND ORDERING < ? AND LEFT(PERSISTENCE_ID, ?) = ?"
          + " ORDER BY ORDERING LIMIT ?";
  private static final String ALL_IN_ORDER =
      "SELECT " + COLUMNS + " FROM JOURNAL.EVENTS WHERE ORDERING > ? ORDER BY ORDERING LIMIT ?";
  private static final String FIRST_AFTER =
      "SELECT ORDERING FROM JOURNAL.EVENTS WHERE ORDERING > ? ORDER BY ORDERING LIMIT 1";

  /** The most indexes that one statement searches for a prefix, so that it ends in time. */
  static final int WINDOW = 10_000;

  private static final String HIGHEST =
      "SELECT COALESCE((SELECT SEQUENCE_NR FROM JOURNAL.EVENTS WHERE PERSISTENCE_ID = ?"
          + " ORDER BY PERSISTENCE_ID DESC, SEQUENCE_NR DESC LIMIT 1),"
          + " (SELECT SEQUENCE_NR FROM JOURNAL.STUBS WHERE PERSISTENCE_ID = ?))";
  private static final String IDS = "SELECT DISTINCT PERSISTENCE_ID FROM JOURNAL.EVENTS";
  private static final String OPEN = "SELECT PERSISTENCE_ID FROM JOURNAL.OPEN";
  private static final String ID_PAGE =
      " WHERE PERSISTENCE_ID > ? AND PERSISTENCE_ID BETWEEN ? AND ?"
          + " ORDER BY PERSISTENCE_ID LIMIT ?";
  private static final String LAST_SUFFIX =
      String.valueOf(Character.MAX_VALUE).repeat(Envelope.Content.MAX_ID_LENGTH);

  /**
   * The aim for one answer of H2's server. It writes a longer one than 64 KiB in parts and without
   * {@code TCP_NODELAY}, so each would wait 40 ms for a delayed acknowledgement.
   */
  private static final int FETCH_BYTES = 40 << 10;

  private static final int OTHER_COLUMNS_BYTES = 150;

  private EventTable() {}

  static List<StoredRow> ofEntity(JournalSession session, String id, long from, long to, int limit)
      throws SQLException {
    PreparedStatement select = session.prepared(OF_ENTITY);
    select.setString(1, id);
    select.setLong(2, from);
    select.setLong(3, to);
    select.setInt(4, limit);
    return rows(select);
  }

  static List<StoredRow> ofEntities(JournalSession session, List<String> ids, int limit)
      throws SQLException {
    return rows(session.bound(OF_ENTITIES, ids.toArray(String[]::new), limit));
  }

  static List<StoredRow> inOrder(JournalSession session, long after, String idPrefix, int limit)
      throws SQLException {
    if (idPrefix.isEmpty()) {
      return rows(session.bound(ALL_IN_ORDER, after, limit));
    }
    List<StoredRow> rows = new ArrayList<>();
    for (long from = after, before = 0;
        rows.size() < limit && before != Long.MAX_VALUE;
        from = before - 1) {
      // INVARIANT: first. Rows are committed in order, so a window before a row is complete.
      before = firstAfter(session, from);
      PreparedStatement select = session.prepared(IN_ORDER);
      select.setLong(1, from);
      select.setLong(2, before);
      select.setInt(3, idPrefix.length());
      select.setString(4, idPrefix);
      select.setInt(5, limit - rows.size());
      rows.addAll(rows(select));
    }
    return rows;
  }

  /** The first index after the window that follows this one; the highest number for none. */
  private static long firstAfter(JournalSession session, long from) throws SQLException {
    long end = Math.min(from, Long.MAX_VALUE - WINDOW) + WINDOW;
    return session.first(Long.class, Long.MAX_VALUE, FIRST_AFTER, end);
  }

  /** The last event of the entity, 0 for none. */
  static long highest(JournalSession session, String id) throws SQLException {
    return session.first(Long.class, 0L, HIGHEST, id, id);
  }

  static long lastIndex(JournalSession session) throws SQLException {
    return session.first(Long.class, 0L, "SELECT MAX(ORDERING) FROM JOURNAL.EVENTS");
  }

  static List<String> ids(JournalSession session, String prefix, String after, int limit)
      throws SQLException {
    return ids(session, IDS, prefix, after, limit);
  }

  /** A page of the ids of entities that have open work. */
  static List<String> open(JournalSession session, String prefix, String after, int limit)
      throws SQLException {
    return ids(session, OPEN, prefix, after, limit);
  }

  private static List<String> ids(
      JournalSession session, String query, String prefix, String after, int limit)
      throws SQLException {
    List<String> ids = new ArrayList<>();
    try (ResultSet result = idPage(session, query, prefix, after, limit).executeQuery()) {
      while (result.next()) {
        ids.add(result.getString(1));
      }
    }
    return ids;
  }

  /** The query, limited to a page of the ids with a prefix; it reads no other part of the index. */
  static PreparedStatement idPage(
      JournalSession session, String query, String prefix, String after, int limit)
      throws SQLException {
    PreparedStatement select = session.prepared(query + ID_PAGE);
    select.setString(1, after);
    select.setString(2, prefix);
    select.setString(3, prefix + LAST_SUFFIX);
    select.setInt(4, limit);
    return select;
  }

  private static List<StoredRow> rows(PreparedStatement select) throws SQLException {
    List<StoredRow> rows = new ArrayList<>();
    int fetched = select.getFetchSize();
    int bytes = 0;
    int count = 0;
    try (ResultSet result = select.executeQuery()) {
      while (result.next()) {
        StoredRow row =
            new StoredRow(
                result.getLong(1),
                result.getString(2),
                result.getLong(3),
                result.getInt(4),
                result.getString(5),
                result.getBytes(6),
                result.getBytes(7),
                result.getBytes(8));
        rows.add(row);
        bytes += row.bytes().length + 2 * row.persistenceId().length() + OTHER_COLUMNS_BYTES;
        if (++count == fetched) {
          fetched = Math.max(1, FETCH_BYTES / (bytes / count));
          result.setFetchSize(fetched);
          select.setFetchSize(fetched);
          bytes = 0;
          count = 0;
        }
      }
    }
    return rows;
  }
}
