package io.mycelium.node.api.actors;

import io.mycelium.actors.event.EventFormatException;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.audit.replay.FleetAudit;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.audit.saved.SavedView;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.audit.views.TaskView;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.ViewsApi.TimelineView;
import io.mycelium.node.api.ListFilter;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory index of the fleet's past states. The first query loads its saved copy, and each
 * reads the new events, so a node that gets no queries holds no index. Times before the index's
 * horizon are replayed instead.
 */
public final class Timeline implements SavedView {
  /** Enough for 100,000 tasks with their leases. */
  public static final long CAPACITY = 750_000;

  /** The index is dropped after this long without a query. */
  private static final Duration IDLE = Duration.ofMinutes(30);

  /** A query that has indexed events for this long returns its progress instead of a state. */
  private static final Duration TURN = Duration.ofSeconds(1);

  private static final int BYTES_OF_EVENT = 80;
  private static final int PAGE = 500;
  private static final int DEFAULT_LIMIT = 100;

  private final JournalReader journal;
  private final FleetAudit audit;
  private final InstantSource clock;
  private final long capacity;
  private final SavedFile file;

  /** Fair, so that every caller gets a turn while the index is built. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private TimelineIndex index;

  /** Null while the index is not in memory. */
  private SavedFile.@Nullable Position position;

  private long askedAtMs;

  /** A timeline of the file's journal, which {@code audit} replays. */
  public Timeline(FleetAudit audit, InstantSource clock, long capacity, SavedFile file) {
    this.journal = file.journal();
    this.file = file;
    this.audit = audit;
    this.clock = clock;
    this.capacity = capacity;
    this.index = emptyIndex(journal, capacity);
  }

  private static TimelineIndex emptyIndex(JournalReader journal, long capacity) {
    return new TimelineIndex(
        capacity, row -> TaskBoard.replay(journal, row.persistenceId(), row.sequenceNr() - 1));
  }

  /** See {@link io.mycelium.node.api.FleetViews#at}. */
  public Map<String, Object> at(Instant time, ListQuery tasks) {
    ListQuery query = tasks.limit() == 0 ? tasks.withLimit(DEFAULT_LIMIT) : tasks;
    Map<String, Object> answer = new LinkedHashMap<>();
    lock.lock();
    try {
      askedAtMs = clock.millis();
      if (!EntityClient.reading(this::catchUp)) {
        return new TimelineView.Indexing(index.events()).fields();
      }
      boolean tooOld = time.toEpochMilli() < index.horizonMs();
      answer.putAll(
          new TimelineView.Frame(time, index.period(clock.millis()), tooOld ? true : null)
              .fields());
      if (!tooOld) {
        answer.putAll(indexed(time.toEpochMilli(), query).fields());
        return answer;
      }
    } catch (EventFormatException | IllegalStateException e) {
      throw new AuditException(
          Outcome.Reason.CONFLICT,
          "the event log can't be replayed: %s; check it with 'mycelium audit verify'"
              .formatted(e.getMessage()),
          e);
    } finally {
      lock.unlock();
    }
    answer.putAll(replayed(time, query).fields());
    return answer;
  }

  /** Frees the memory of an index that is not in use. */
  public void dropIfIdle() {
    if (lock.tryLock()) {
      try {
        if (position != null && clock.millis() - askedAtMs >= IDLE.toMillis()) {
          drop();
        }
      } finally {
        lock.unlock();
      }
    }
  }

  @Override
  public long savedIndex() {
    return file.index();
  }

  @Override
  public long heapBytes() {
    return capacity * BYTES_OF_EVENT;
  }

  @Override
  public void save() {
    try {
      boolean saved;
      do {
        saved = saveAtEnd();
      } while (!saved);
    } finally {
      dropIfIdle();
    }
  }

  /** Takes one turn, so that queries are answered in between; returns whether it has saved. */
  private boolean saveAtEnd() {
    lock.lock();
    try {
      if (position != null && !file.isCurrent(position)) {
        drop();
      }
      boolean atEnd = catchUp();
      if (atEnd) {
        file.write(Objects.requireNonNull(position), index::write);
      }
      return atEnd;
    } finally {
      lock.unlock();
    }
  }

  private void drop() {
    index = emptyIndex(journal, capacity);
    position = null;
  }

  private SavedFile.Position open() {
    if (position != null && file.isInLog(position)) {
      return position;
    }
    drop();
    Optional<SavedFile.Saved<TimelineIndex>> saved = file.read(emptyIndex(journal, capacity)::read);
    saved.ifPresent(is -> index = is.content());
    return saved.map(SavedFile.Saved::position).orElseGet(file::start);
  }

  /** Indexes new events for about {@link #TURN} at most; returns whether it reached the end. */
  private boolean catchUp() {
    SavedFile.Position end = open();
    position = end;
    long begunMs = clock.millis();
    List<StoredRow> rows;
    do {
      rows = journal.eventsAfter(end.index(), PAGE);
      for (StoredRow row : rows) {
        index.add(row);
        end = end.after(row);
        position = end;
      }
    } while (rows.size() == PAGE && clock.millis() - begunMs < TURN.toMillis());
    return rows.size() < PAGE;
  }

  private TimelineView indexed(long timeMs, ListQuery query) {
    List<TaskLine> lines = index.tasks(timeMs);
    TaskIndex.Page page = TaskIndex.page(lines, query);
    List<String> notes =
        index.horizonMs() == 0
            ? List.of()
            : List.of(
                "Tasks that ended before %s are left out."
                    .formatted(Instant.ofEpochMilli(index.horizonMs())));
    return new TimelineView.State(
        index.nodes(timeMs),
        index.instances(timeMs),
        new ListPage(page.lines().stream().map(TaskView::of).toList(), page.next()),
        counts(lines, TaskLine::state),
        notes);
  }

  private TimelineView replayed(Instant time, ListQuery query) {
    List<ResourceKind> kinds =
        List.of(ResourceKind.NODES, ResourceKind.INSTANCES, ResourceKind.TASKS);
    Map<String, Object> past = audit.answer(new AuditQuery.At(time, kinds, ""), _ -> {});
    List<Resource> tasks = list(past, "tasks", Resource.class);
    return new TimelineView.State(
        list(past, "nodes", Resource.class),
        list(past, "instances", Resource.class),
        ListFilter.page(ResourceKind.TASKS, tasks, query),
        counts(tasks, task -> task.text("state")),
        list(past, "notes", String.class));
  }

  private static <T> List<T> list(Map<String, Object> answer, String field, Class<T> type) {
    return Optional.ofNullable((List<?>) answer.get(field)).orElseThrow().stream()
        .map(type::cast)
        .toList();
  }

  private static <T> Map<String, Long> counts(List<T> tasks, Function<T, String> state) {
    return new TreeMap<>(
        tasks.stream().collect(Collectors.groupingBy(state, Collectors.counting())));
  }
}
