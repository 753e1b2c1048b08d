package io.mycelium.persistence.cassandra;

import com.datastax.oss.driver.api.core.cql.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The statements on the table {@code feed}. They block. */
final class FeedTable {
  private static final String COLUMNS = "SELECT first, last, reservations FROM mycelium.feed";

  private final Cql cql;
  private volatile long knownHead;

  FeedTable(Cql cql) {
    this.cql = cql;
  }

  /** The last reserved index; 0 for none. */
  long head() {
    long head = knownHead;
    while (true) {
      List<Row> last =
          cql.rows(
              "SELECT last FROM mycelium.feed WHERE bucket = ? ORDER BY first DESC LIMIT 1",
              FeedPage.bucket(head + 1));
      head = last.isEmpty() ? head : last.getFirst().getLong("last");
      if (last.isEmpty() || head != FeedPage.bucketEnd(head)) {
        knownHead = head;
        return head;
      }
    }
  }

  /** Adds a page after the head; false if another writer was first. */
  boolean add(FeedPage page) {
    UUID writer = UUID.randomUUID();
    Row outcome =
        cql.rows(
                "INSERT INTO mycelium.feed (bucket, first, last, writer, reservations)"
                    + " VALUES (?, ?, ?, ?, ?) IF NOT EXISTS",
                FeedPage.bucket(page.first()),
                page.first(),
                page.last(),
                writer,
                page.encoded())
            .getFirst();
    // A repeated attempt finds the page of the first one.
    return outcome.getBoolean("[applied]") || writer.equals(outcome.getUuid("writer"));
  }

  /** Pages that hold the index and up to {@code limit} after it; none at the end of the feed. */
  List<FeedPage> from(long index, int limit) {
    long bucket = FeedPage.bucket(index);
    List<Row> holding =
        cql.rows(
            COLUMNS + " WHERE bucket = ? AND first <= ? ORDER BY first DESC LIMIT 1",
            bucket,
            index);
    if (holding.isEmpty() || holding.getFirst().getLong("last") < index) {
      return List.of();
    }
    List<FeedPage> pages = new ArrayList<>(List.of(page(holding.getFirst())));
    long span = pages.getFirst().last() - index + 1;
    if (span >= limit) {
      return pages;
    }
    for (Row row :
        cql.rows(
            COLUMNS + " WHERE bucket = ? AND first > ? AND first < ?",
            bucket,
            index,
            index + limit)) {
      FeedPage page = page(row);
      // Replicas answer at different moments, so a new page can be seen without the one before it.
      if (page.first() != pages.getLast().last() + 1) {
        break;
      }
      pages.add(page);
    }
    return pages;
  }

  private static FeedPage page(Row row) {
    return FeedPage.decode(
        row.getLong("first"), row.getLong("last"), Cql.bytes(row, "reservations"));
  }
}
