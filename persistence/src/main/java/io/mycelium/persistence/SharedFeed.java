package io.mycelium.persistence;

import io.mycelium.actors.event.StoredSnapshot;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A store whose followers share their reads of the feed: {@link #follow} keeps the pages that it
 * reads for a while, and every other method asks the store. The rows are kept as stored, so those
 * of an erasable task stay encrypted. Thread-safe; closing leaves the store open.
 */
public final class SharedFeed implements JournalReader {
  /** About 30,000 events, three times as many as a view lacks when it is due. */
  public static final long MAX_BYTES = 24 << 20;

  /** Pages are dropped at this age, so that an idle member holds none. */
  static final Duration MAX_AGE = Duration.ofMinutes(5);

  /** Small, because one event may have up to a megabyte. */
  static final int PAGE = 250;

  /** After so many pages the store filters, since a prefix may be rare. */
  private static final int MAX_READS = 8;

  /** The heap of a row besides its bytes and its id. */
  private static final int ROW_BYTES = 250;

  private final JournalReader store;
  private final long maxBytes;
  private final LongSupplier nanos;

  /** Held while pages are read, so that two followers do not read the same page. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private final NavigableMap<Long, Page> pages = new TreeMap<>();
  private final Queue<Page> oldestFirst = new ArrayDeque<>();
  private @Nullable StoredRow newest;
  private volatile String revision = "";
  private long bytes;

  /** All rows after an index, up to the last of them. */
  private record Page(long after, List<StoredRow> rows, long bytes, long readNanos) {
    long last() {
      return rows.getLast().ordering();
    }
  }

  /** A reader that keeps at most {@code maxBytes} of rows; with 0 it only asks the store. */
  public SharedFeed(JournalReader store, long maxBytes, LongSupplier nanos) {
    this.store = store;
    this.maxBytes = maxBytes;
    this.nanos = nanos;
  }

  @Override
  public List<StoredRow> follow(long ordering, String idPrefix, int limit) {
    List<StoredRow> found = new ArrayList<>();
    OptionalLong rest =
        maxBytes == 0 ? OptionalLong.of(ordering) : share(ordering, idPrefix, limit, found);
    // Without the lock, since the search for a rare prefix can pass the whole log.
    rest.ifPresent(after -> found.addAll(store.eventsAfter(after, idPrefix, limit - found.size())));
    return found;
  }

  /** Adds rows from pages; returns the index after which the store has the rest, if any. */
  private OptionalLong share(long ordering, String idPrefix, int limit, List<StoredRow> found) {
    lock.lock();
    try {
      Set<StoredRow> anchors = new HashSet<>();
      OptionalLong rest = gather(ordering, idPrefix, limit, found, anchors);
      // INVARIANT: after the reads, or pages from before and after a fork could be joined.
      if (anchors.stream().allMatch(this::isStored)) {
        return rest;
      }
      clear();
      found.clear();
      return OptionalLong.of(ordering);
    } catch (RuntimeException e) {
      // New pages may follow an anchor that was not checked.
      clear();
      throw e;
    } finally {
      lock.unlock();
    }
  }

  private boolean isStored(StoredRow row) {
    return store.events(row.persistenceId(), row.sequenceNr(), row.sequenceNr(), 1).contains(row);
  }

  /** The anchors are the rows that were the newest kept one before a page was used or read. */
  private OptionalLong gather(
      long ordering, String idPrefix, int limit, List<StoredRow> found, Set<StoredRow> anchors) {
    long position = ordering;
    int reads = 0;
    boolean more = true;
    while (more && found.size() < limit) {
      if (newest != null) {
        anchors.add(newest);
      }
      long after = position;
      List<StoredRow> rows = keptAfter(after);
      if (rows.isEmpty()) {
        if (++reads > MAX_READS) {
          return OptionalLong.of(after);
        }
        rows = read(after);
        more = rows.size() == PAGE;
      }
      rows.stream()
          .filter(row -> row.ordering() > after && row.persistenceId().startsWith(idPrefix))
          .limit(limit - found.size())
          .forEach(found::add);
      position = rows.isEmpty() ? after : rows.getLast().ordering();
    }
    return OptionalLong.empty();
  }

  /** The kept page that has the next row after an index; empty if there is none. */
  private List<StoredRow> keptAfter(long index) {
    Map.Entry<Long, Page> page = pages.floorEntry(index);
    return page != null && page.getValue().last() > index ? page.getValue().rows() : List.of();
  }

  private List<StoredRow> read(long after) {
    List<StoredRow> rows = store.eventsAfter(after, PAGE);
    if (!rows.isEmpty()) {
      long size =
          rows.stream()
              .mapToLong(row -> ROW_BYTES + row.persistenceId().length() + row.bytes().length)
              .sum();
      Page page = new Page(after, rows, size, nanos.getAsLong());
      pages.put(after, page);
      oldestFirst.add(page);
      bytes += size;
      newest = newest == null || page.last() > newest.ordering() ? rows.getLast() : newest;
      dropOld();
    }
    return rows;
  }

  /** Drops the oldest pages that exceed the size or the age. To be called now and then. */
  public void dropOld() {
    if (lock.tryLock()) {
      try {
        long now = nanos.getAsLong();
        while (!oldestFirst.isEmpty()
            && (bytes > maxBytes || now - oldestFirst.element().readNanos() > MAX_AGE.toNanos())) {
          Page page = oldestFirst.remove();
          pages.remove(page.after());
          bytes -= page.bytes();
        }
        newest = oldestFirst.isEmpty() ? null : newest;
      } finally {
        lock.unlock();
      }
    }
  }

  /** Drops all pages if this text, which changes when events leave the store, is a new one. */
  public void revise(String current) {
    if (current.equals(revision)) {
      return;
    }
    lock.lock();
    try {
      if (!current.equals(revision)) {
        revision = current;
        clear();
      }
    } finally {
      lock.unlock();
    }
  }

  private void clear() {
    pages.clear();
    oldestFirst.clear();
    newest = null;
    bytes = 0;
  }

  @Override
  public List<StoredRow> events(String persistenceId, long from, long to, int limit) {
    return store.events(persistenceId, from, to, limit);
  }

  @Override
  public List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
    return store.eventsAfter(ordering, idPrefix, limit);
  }

  @Override
  public long lastIndex() {
    return store.lastIndex();
  }

  @Override
  public List<String> persistenceIds(String prefix, String after, int limit) {
    return store.persistenceIds(prefix, after, limit);
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    return store.openIds(prefix, after, limit);
  }

  @Override
  public List<String> allOpenIds(SortedSet<String> prefixes) {
    return store.allOpenIds(prefixes);
  }

  @Override
  public Optional<Stub> stub(String persistenceId) {
    return store.stub(persistenceId);
  }

  @Override
  public List<String> archivedAmong(List<String> persistenceIds) {
    return store.archivedAmong(persistenceIds);
  }

  @Override
  public List<StoredRow> eventsOfAll(List<String> persistenceIds) {
    return store.eventsOfAll(persistenceIds);
  }

  @Override
  public List<Stub> stubs(String prefix, String after, int limit) {
    return store.stubs(prefix, after, limit);
  }

  @Override
  public Optional<StoredSnapshot> base(String persistenceId) {
    return store.base(persistenceId);
  }

  @Override
  public Optional<StoredRow> last(String persistenceId) {
    return store.last(persistenceId);
  }

  @Override
  public Optional<StoredRow> before(StoredRow row) {
    return store.before(row);
  }

  @Override
  public void awaitDurable() {
    store.awaitDurable();
  }

  @Override
  public void check() {
    store.check();
  }

  @Override
  public long nanos() {
    return store.nanos();
  }

  @Override
  public void close() {}
}
