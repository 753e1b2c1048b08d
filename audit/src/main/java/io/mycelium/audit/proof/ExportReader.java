package io.mycelium.audit.proof;

import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import java.lang.ref.SoftReference;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the events of an export as a journal; {@link Verifier} checks them. The feed is streamed.
 * The first read by entity indexes the file, with 8 bytes for each event.
 */
public final class ExportReader implements JournalReader, ReusedIds {
  private static final int BOOKMARK_BYTES = 256 << 10;

  private final ExportFile file;

  /** Offsets from which all events after an index can be read. */
  private final NavigableMap<Long, Long> bookmarks = new TreeMap<>();

  /** Soft, because a node may read more archives than their indexes have room. */
  private SoftReference<@Nullable NavigableMap<String, Offsets>> entities =
      new SoftReference<>(null);

  private Instant asOf = Instant.MAX;
  private long lastIndex;
  private long lastOffset;

  /** The offsets of one entity's events, in the order of the file. */
  private static final class Offsets {
    /** The entity that had this id before it was removed. */
    private final @Nullable Offsets earlier;

    private final long firstIndex;
    private final long firstNumber;
    private long[] values = new long[4];
    private int count;

    Offsets(StoredRow first, @Nullable Offsets earlier) {
      this.earlier = earlier;
      this.firstIndex = first.ordering();
      this.firstNumber = first.sequenceNr();
    }

    void add(long offset) {
      values = count == values.length ? Arrays.copyOf(values, 2 * count) : values;
      values[count++] = offset;
    }
  }

  ExportReader(ExportFile file) {
    this.file = file;
    this.lastOffset = file.firstRecord();
    bookmarks.put(Long.MIN_VALUE, lastOffset);
  }

  /** Opens an export; refuses a file that is none, or is truncated. */
  public static ExportReader open(Path file) {
    return new ExportReader(ExportFile.open(file));
  }

  /** The fleet, the time and the scope of the export. */
  public ExportHeader header() {
    return file.header();
  }

  @Override
  public synchronized List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
    List<StoredRow> rows = new ArrayList<>();
    long start = ordering == lastIndex ? lastOffset : bookmarks.floorEntry(ordering).getValue();
    scan(
        start,
        (event, offset) -> {
          StoredRow row = event.row();
          lastIndex = row.ordering();
          lastOffset = event.next();
          if (lastOffset > bookmarks.lastEntry().getValue() + BOOKMARK_BYTES) {
            bookmarks.put(lastIndex, lastOffset);
          }
          if (row.ordering() > ordering && row.persistenceId().startsWith(idPrefix)) {
            rows.add(row);
          }
          return rows.size() < limit;
        });
    return rows;
  }

  @Override
  public synchronized List<StoredRow> events(String persistenceId, long from, long to, int limit) {
    Offsets offsets = entities().get(persistenceId);
    while (offsets != null
        && offsets.earlier != null
        && events(offsets, 1, 1, 1).getFirst().envelope().time().wall().isAfter(asOf)) {
      offsets = offsets.earlier;
    }
    return events(offsets, from, to, limit);
  }

  @Override
  public synchronized void resolveAsOf(Instant time) {
    asOf = time;
  }

  @Override
  public synchronized Optional<StoredRow> before(StoredRow row) {
    Offsets offsets = entities().get(row.persistenceId());
    while (offsets != null && offsets.firstIndex > row.ordering()) {
      offsets = offsets.earlier;
    }
    return events(offsets, row.sequenceNr() - 1, row.sequenceNr() - 1, 1).stream()
        .filter(before -> before.ordering() < row.ordering())
        .findFirst();
  }

  private List<StoredRow> events(@Nullable Offsets offsets, long from, long to, int limit) {
    List<StoredRow> rows = new ArrayList<>();
    if (offsets != null) {
      int first = Math.clamp(from - offsets.firstNumber, 0, offsets.count);
      for (int i = first; i < offsets.count && rows.size() < limit; i++) {
        StoredRow row = ((ExportFile.Entry.Event) file.entry(offsets.values[i])).row();
        if (row.sequenceNr() > to) {
          break;
        }
        rows.add(row);
      }
    }
    return rows;
  }

  @Override
  public synchronized List<String> persistenceIds(String prefix, String after, int limit) {
    Map<String, Offsets> rest =
        after.compareTo(prefix) < 0
            ? entities().tailMap(prefix, true)
            : entities().tailMap(after, false);
    return rest.keySet().stream().takeWhile(id -> id.startsWith(prefix)).limit(limit).toList();
  }

  @Override
  public Optional<Stub> stub(String persistenceId) {
    return Optional.empty();
  }

  @Override
  public List<Stub> stubs(String prefix, String after, int limit) {
    return List.of();
  }

  /** Nothing: an export has no work to resume. */
  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    return List.of();
  }

  private NavigableMap<String, Offsets> entities() {
    NavigableMap<String, Offsets> known = entities.get();
    if (known != null) {
      return known;
    }
    NavigableMap<String, Offsets> all = new TreeMap<>();
    scan(
        file.firstRecord(),
        (event, offset) -> {
          StoredRow row = event.row();
          all.compute(
                  row.persistenceId(),
                  (_, last) ->
                      last == null || row.sequenceNr() == 1 ? new Offsets(row, last) : last)
              .add(offset);
          return true;
        });
    entities = new SoftReference<>(all);
    return all;
  }

  /** Hands out events with their offsets while {@code goOn} is true. */
  private void scan(long start, BiPredicate<ExportFile.Entry.Event, Long> goOn) {
    for (long offset = start; offset >= 0; ) {
      offset =
          switch (file.entry(offset)) {
            case ExportFile.Entry.Event event -> goOn.test(event, offset) ? event.next() : -1;
            case ExportFile.Entry.Omitted omitted -> omitted.next();
            case ExportFile.Entry.Seal _ -> -1;
          };
    }
  }

  @Override
  public void check() {}

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public void close() {
    file.close();
  }
}
