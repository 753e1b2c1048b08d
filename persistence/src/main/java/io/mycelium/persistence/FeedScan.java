package io.mycelium.persistence;

import java.util.List;

/**
 * A page of the feed for an id prefix.
 *
 * @param position the index to continue after. It passes the events that the prefix excluded, so
 *     that a reader who follows a rare prefix does not search them again.
 */
public record FeedScan(List<StoredRow> rows, long position) {
  /** Reads at most {@code limit} rows after an index. */
  public static FeedScan of(JournalReader journal, long after, String idPrefix, int limit) {
    return of(journal, journal::eventsAfter, after, idPrefix, limit);
  }

  /** The same through {@link JournalReader#follow}. */
  public static FeedScan following(JournalReader journal, long after, String idPrefix, int limit) {
    return of(journal, journal::follow, after, idPrefix, limit);
  }

  private static FeedScan of(
      JournalReader journal, JournalReader.Feed feed, long after, String idPrefix, int limit) {
    // Taken first: the query then covers at least this much.
    long end = idPrefix.isEmpty() ? after : Math.max(after, journal.lastIndex());
    List<StoredRow> rows = feed.after(after, idPrefix, limit);
    long last = rows.isEmpty() ? after : rows.getLast().ordering();
    return new FeedScan(rows, rows.size() == limit ? last : Math.max(last, end));
  }
}
