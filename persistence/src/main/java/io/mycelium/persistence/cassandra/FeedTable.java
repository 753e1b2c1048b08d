package io.mycelium.persistence.cassandra;

import com.datastax.oss.driver.api.core.cql.Row;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The statements on the table {@code feed}. They block. */
final class FeedTable {
  private static final String COLUMNS = "SELECT first, last, reservations FROM mycelium.feed";

  private static final String GAPS = " WHERE kind = 'feed' AND name = 'gaps'";
  private static final int RESERVATIONS_OF_PAGE = 1_000;

  /** Short, since a page after a much older head could land among {@link #replace}d ones. */
  private static final long REUSE_HEAD_MS = 1_000;

  private final Cql cql;
  private volatile long knownHead;

  /** When this object last added a page; 0 if its last attempt failed. */
  private volatile long addedMs;

  FeedTable(Cql cql) {
    this.cql = cql;
  }

  /** The last reserved index; 0 for none. */
  long head() {
    long head = knownHead == 0 ? gapsThrough() : knownHead;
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

  /**
   * The head, or the end of a page that this object has just added. If another page has followed
   * that one, it begins at the same index as the caller's next, so {@link #add} refuses.
   */
  long likelyHead() {
    // The time of day also passes while the machine is suspended.
    return Math.abs(InstantSource.system().millis() - addedMs) < REUSE_HEAD_MS ? knownHead : head();
  }

  /** The index up to which a reservation without its events means that they were removed. */
  long gapsThrough() {
    return cql.rows("SELECT value FROM mycelium.records" + GAPS).stream()
        .mapToLong(row -> Long.parseLong(Cql.text(row, "value")))
        .sum();
  }

  /** Raises {@link #gapsThrough}. The index is the timestamp, so the highest one wins. */
  void allowGaps(long index) {
    cql.rows(
        "UPDATE mycelium.records USING TIMESTAMP ? SET value = ?" + GAPS,
        index,
        Long.toString(index));
  }

  /** How many events the pages of the bucket that begins with this index name. */
  long reservedEvents(long first) {
    long count = 0;
    for (long next = first; next <= FeedPage.bucketEnd(first); ) {
      List<FeedPage> pages = from(next, RESERVATIONS_OF_PAGE);
      for (FeedPage page : pages) {
        count += page.reservations().stream().mapToInt(FeedPage.Reservation::count).sum();
      }
      next = pages.isEmpty() ? Long.MAX_VALUE : pages.getLast().last() + 1;
    }
    return count;
  }

  /** Atomically replaces the pages of a full bucket by new ones with these reservations. */
  void replace(long first, List<FeedPage.Reservation> kept) {
    long bucket = FeedPage.bucket(first);
    long micros = InstantSource.system().millis() * 1_000;
    List<Cql.Query> batch = new ArrayList<>();
    batch.add(
        Cql.Query.of(
            "DELETE FROM mycelium.feed USING TIMESTAMP ? WHERE bucket = ?", micros, bucket));
    long next = first;
    for (int from = 0; next <= FeedPage.bucketEnd(first); from += RESERVATIONS_OF_PAGE) {
      int to = Math.min(kept.size(), from + RESERVATIONS_OF_PAGE);
      long last = to == kept.size() ? FeedPage.bucketEnd(first) : kept.get(to - 1).index();
      batch.add(
          Cql.Query.of(
              "INSERT INTO mycelium.feed (bucket, first, last, reservations) VALUES (?, ?, ?, ?)"
                  + " USING TIMESTAMP ?",
              bucket,
              next,
              last,
              new FeedPage(next, last, kept.subList(from, to)).encoded(),
              micros + 1));
      next = last + 1;
    }
    Cql.await(cql.run(batch));
  }

  /** Adds a page after the head; false if another writer was first. */
  boolean add(FeedPage page) {
    UUID writer = UUID.randomUUID();
    long begunMs = InstantSource.system().millis();
    addedMs = 0;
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
    boolean added = outcome.getBoolean("[applied]") || writer.equals(outcome.getUuid("writer"));
    if (added) {
      knownHead = page.last();
      addedMs = begunMs;
    }
    return added;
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
