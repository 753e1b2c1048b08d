package io.mycelium.node.api.actors;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.machine.settings.ViewSettings;
import io.mycelium.persistence.FeedScan;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The projection of the journal that serves the task list. Each query first reads the events since
 * the previous query, so a node that gets no queries does no work.
 */
public final class TaskBoard {
  /** The cache is written again after this many events. */
  static final int SAVE_EVERY = 50_000;

  private static final String PREFIX = TaskActor.KEY.name() + "|";

  /** The events per read; each may hold an input or a result of up to 64 KiB. */
  private static final int PAGE = 500;

  private final JournalReader journal;
  private final ViewSettings settings;
  private final TaskCache cache;
  private final InstantSource clock;
  private final TaskIndex index = new TaskIndex();
  private boolean opened;
  private long readUpTo;
  private long unsaved;

  /** A projection of this journal, which may keep a copy of itself in {@code cacheFile}. */
  public TaskBoard(
      JournalReader journal, ViewSettings settings, Path cacheFile, InstantSource clock) {
    this.journal = journal;
    this.settings = settings;
    this.cache = new TaskCache(cacheFile);
    this.clock = clock;
  }

  synchronized TaskIndex.Page page(ListQuery query) {
    return EntityClient.reading(
        () -> {
          open();
          catchUp();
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

  private void open() {
    if (!opened) {
      cache
          .read()
          .filter(saved -> saved.settings().equals(settings.toString()) && isOfThisLog(saved))
          .ifPresent(
              saved -> {
                saved.lines().forEach(index::put);
                readUpTo = saved.index();
              });
      opened = true;
    }
  }

  private boolean isOfThisLog(TaskCache.Saved saved) {
    return journal.eventsAfter(saved.index() - 1, 1).stream()
        .anyMatch(
            row -> row.ordering() == saved.index() && Arrays.equals(row.digest(), saved.digest()));
  }

  private void catchUp() {
    long endedSinceMs =
        settings.keepFinished().isZero() ? 0 : clock.millis() - settings.keepFinished().toMillis();
    StoredRow last = null;
    FeedScan scan;
    do {
      scan = FeedScan.of(journal, readUpTo, PREFIX, PAGE);
      for (StoredRow row : scan.rows()) {
        fold(row);
        last = row;
        readUpTo = row.ordering();
        unsaved++;
      }
      readUpTo = scan.position();
      index.trim(settings.maxFinished(), endedSinceMs);
    } while (scan.rows().size() == PAGE);
    if (last != null && unsaved >= SAVE_EVERY) {
      cache.write(
          new TaskCache.Saved(settings.toString(), last.ordering(), last.digest(), index.all()));
      unsaved = 0;
    }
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
