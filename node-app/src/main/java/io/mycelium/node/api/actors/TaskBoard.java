package io.mycelium.node.api.actors;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.audit.saved.SavedView;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.machine.settings.ViewSettings;
import io.mycelium.persistence.FeedScan;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The projection of the journal that serves the task list. The first query loads its saved copy,
 * and each reads the events since the previous one, so a node that gets no queries holds no list.
 */
public final class TaskBoard implements SavedView {
  /** A query saves the list if it is this many events ahead of its copy. */
  private static final int SAVE_EVERY = 50_000;

  private static final int BYTES_OF_TASK = 300;

  private static final String PREFIX = TaskActor.KEY.name() + "|";

  /** The events per read; each may hold an input or a result of up to 64 KiB. */
  private static final int PAGE = 500;

  private final JournalReader journal;
  private final ViewSettings settings;
  private final SavedFile file;
  private final InstantSource clock;
  private TaskIndex index = new TaskIndex();

  /** Null while the list is not in memory. */
  private SavedFile.@Nullable Position position;

  private long unsaved;

  /** A projection of this journal; see {@link SavedFile} for its copy and the basis. */
  public TaskBoard(
      JournalReader journal,
      ViewSettings settings,
      Path copy,
      Supplier<String> basis,
      InstantSource clock) {
    this.journal = journal;
    this.settings = settings;
    this.file = new SavedFile(copy, journal, () -> settings + basis.get());
    this.clock = clock;
  }

  synchronized TaskIndex.Page page(ListQuery query) {
    return EntityClient.reading(
        () -> {
          SavedFile.Position end = catchUp();
          if (unsaved >= SAVE_EVERY && file.isCurrent(end)) {
            write(end);
          }
          return index.page(query);
        });
  }

  /** The listed tasks that pass a test, oldest first. */
  synchronized List<TaskLine> select(Predicate<TaskLine> test) {
    var _ = page(ListQuery.ALL.withLimit(1));
    return index.all().stream().filter(test).toList();
  }

  synchronized Map<String, Long> countsByState() {
    var _ = page(ListQuery.ALL.withLimit(1));
    return index.all().stream()
        .collect(Collectors.groupingBy(TaskLine::state, Collectors.counting()));
  }

  /** Replays one task from its own events, whether or not the list still includes it. */
  Optional<TaskLine> read(String task) {
    return EntityClient.reading(() -> replay(task, Long.MAX_VALUE));
  }

  @Override
  public long savedIndex() {
    return file.index();
  }

  @Override
  public long heapBytes() {
    return (long) settings.maxFinished() * BYTES_OF_TASK + TaskIndex.MAX_REASON_CHARS;
  }

  @Override
  public synchronized void save() {
    boolean inUse = position != null;
    if (position != null && !file.isCurrent(position)) {
      drop();
    }
    try {
      write(catchUp());
    } finally {
      if (!inUse) {
        drop();
      }
    }
  }

  private void write(SavedFile.Position end) {
    file.write(end, index::write);
    unsaved = 0;
  }

  private void drop() {
    index = new TaskIndex();
    position = null;
    unsaved = 0;
  }

  private SavedFile.Position open() {
    if (position != null && file.isInLog(position)) {
      return position;
    }
    drop();
    Optional<SavedFile.Saved<TaskIndex>> saved = file.read(TaskIndex::read);
    saved.ifPresent(is -> index = is.content());
    return saved.map(SavedFile.Saved::position).orElseGet(file::start);
  }

  private SavedFile.Position catchUp() {
    SavedFile.Position end = open();
    long endedSinceMs =
        settings.keepFinished().isZero() ? 0 : clock.millis() - settings.keepFinished().toMillis();
    FeedScan scan;
    do {
      scan = FeedScan.of(journal, end.index(), PREFIX, PAGE);
      for (StoredRow row : scan.rows()) {
        fold(row);
        end = end.after(row);
        position = end;
        unsaved++;
      }
      index.trim(settings.maxFinished(), endedSinceMs);
    } while (scan.rows().size() == PAGE);
    // Passes the events of other entities, so that they are not searched again.
    if (scan.position() > end.index()) {
      for (StoredRow row : journal.eventsAfter(scan.position() - 1, 1)) {
        end = row.ordering() == scan.position() ? end.after(row) : end;
      }
    }
    position = end;
    return end;
  }

  private void fold(StoredRow row) {
    String task = row.persistenceId().substring(PREFIX.length());
    // A task that has left the list comes back when it is retried.
    TaskLine before =
        row.sequenceNr() == 1
            ? null
            : index.find(task).or(() -> replay(task, row.sequenceNr() - 1)).orElse(null);
    after(before, row).ifPresent(index::put);
  }

  private Optional<TaskLine> replay(String task, long upTo) {
    return replay(journal, PREFIX + task, upTo);
  }

  /** Replays a task's entity up to and including the sequence number {@code upTo}. */
  static Optional<TaskLine> replay(JournalReader journal, String entity, long upTo) {
    Optional<TaskLine> line = Optional.empty();
    long from = 1;
    List<StoredRow> rows;
    do {
      rows = journal.events(entity, from, upTo, PAGE);
      for (StoredRow row : rows) {
        line = after(line.orElse(null), row);
        from = row.sequenceNr() + 1;
      }
    } while (rows.size() == PAGE);
    return line;
  }

  private static Optional<TaskLine> after(@Nullable TaskLine before, StoredRow row) {
    return after(before, row.ordering(), row.envelope());
  }

  /** Applies the event with this feed index to a task's list entry. */
  static Optional<TaskLine> after(@Nullable TaskLine before, long index, Envelope envelope) {
    TaskEvent event = TaskActor.EVENTS.decode(envelope.payload());
    long timeMs = envelope.time().wallMs();
    return event instanceof TaskEvent.Submitted submitted
        ? Optional.of(TaskLine.of(submitted, index, timeMs))
        : Optional.ofNullable(before).map(line -> line.after(event, timeMs));
  }
}
