package io.mycelium.audit.proof;

import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.persistence.StoredRow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads one sealed file: its range of the feed, and its events by entity. Not thread-safe. */
final class SealedFile implements AutoCloseable {
  private final ExportFile file;
  private final ExportReader feed;
  private final long indexAt;
  private final int events;

  SealedFile(Path path, Seal seal) {
    this.file = ExportFile.open(path);
    this.feed = new ExportReader(file);
    this.indexAt = seal.indexAt() + ExportFile.FRAME_BYTES;
    try {
      this.events = file.intAt(seal.indexAt() + 1) / Integer.BYTES;
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
  }

  List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
    return feed.eventsAfter(ordering, idPrefix, limit);
  }

  /** The event at a position in the order of entities and sequence numbers. */
  StoredRow at(int position) {
    return file.eventAt(file.intAt(indexAt + (long) position * Integer.BYTES));
  }

  /** The first position of an entity whose id is not less than this one. */
  int from(String id) {
    int low = 0;
    int high = events;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (at(middle).persistenceId().compareTo(id) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The position after the events of an entity. */
  int after(String id) {
    return from(id + '\0');
  }

  /** The first events of the entities whose ids begin with a text. */
  Stream<StoredRow> firsts(String prefix) {
    return IntStream.range(from(prefix), from(prefix + Character.MAX_VALUE))
        .mapToObj(this::at)
        .filter(row -> row.sequenceNr() == 1);
  }

  /** The events with these ids. One search skips a whole run of ids that the file lacks. */
  List<StoredRow> eventsOf(NavigableSet<String> ids) {
    List<StoredRow> rows = new ArrayList<>();
    int position = ids.isEmpty() ? events : from(ids.first());
    while (position < events) {
      StoredRow row = at(position++);
      String next = ids.ceiling(row.persistenceId());
      if (row.persistenceId().equals(next)) {
        rows.add(row);
      } else {
        position = next == null ? events : Math.max(position, from(next));
      }
    }
    return rows;
  }

  List<String> persistenceIds(String prefix, String after, int limit) {
    List<String> ids = new ArrayList<>();
    int position = after.compareTo(prefix) < 0 ? from(prefix) : after(after);
    while (position < events && ids.size() < limit) {
      String id = at(position).persistenceId();
      if (!id.startsWith(prefix)) {
        break;
      }
      ids.add(id);
      position = after(id);
    }
    return ids;
  }

  @Override
  public void close() {
    file.close();
  }
}
