package io.mycelium.node.api.view;

import io.mycelium.actors.event.EventFormatException;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.audit.replay.FleetAudit;
import io.mycelium.audit.saved.MemoryView;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.audit.saved.SavedInput;
import io.mycelium.audit.saved.ViewReader;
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
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.task.TaskIndex;
import io.mycelium.persistence.JournalReader;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The view that serves the dashboard's time slider, from an index of the fleet's past states. Times
 * before the index's horizon are replayed instead.
 */
public final class Timeline extends MemoryView<TimelineIndex> {
  /** Enough for 100,000 tasks with their leases. */
  public static final long CAPACITY = 750_000;

  /** The index is dropped after this long without a query. */
  private static final Duration IDLE = Duration.ofMinutes(30);

  private static final int BYTES_OF_EVENT = 80;
  private static final int DEFAULT_LIMIT = 100;

  private final JournalReader journal;
  private final FleetAudit audit;
  private final InstantSource clock;
  private final long capacity;

  /** A timeline of the file's journal, which {@code audit} replays. */
  public Timeline(FleetAudit audit, InstantSource clock, long capacity, SavedFile file) {
    super(file, clock, IDLE);
    this.journal = file.journal();
    this.audit = audit;
    this.clock = clock;
    this.capacity = capacity;
  }

  /** The fleet at a time, as the fields of {@link TimelineView}. */
  public Map<String, Object> at(Instant time, ListQuery tasks) {
    ListQuery query = tasks.limit() == 0 ? tasks.withLimit(DEFAULT_LIMIT) : tasks;
    List<TimelineView> parts;
    try {
      parts = EntityClient.reading(() -> query(reader -> fromIndex(reader, time, query)));
    } catch (EventFormatException | IllegalStateException e) {
      throw new AuditException(
          Outcome.Reason.CONFLICT,
          "the event log can't be replayed: %s; check it with 'mycelium audit verify'"
              .formatted(e.getMessage()),
          e);
    }
    Map<String, Object> answer = new LinkedHashMap<>();
    parts.forEach(part -> answer.putAll(part.fields()));
    // A replay is slow, so it runs outside of the query, which holds back all others.
    if (parts.getLast() instanceof TimelineView.Frame) {
      answer.putAll(replayed(time, query).fields());
    }
    return answer;
  }

  /** The progress if one turn does not reach the end; else the frame, and an indexed state. */
  private List<TimelineView> fromIndex(
      ViewReader<TimelineIndex> reader, Instant time, ListQuery query) {
    TimelineIndex index = reader.content();
    if (!reader.readFor(TURN, clock)) {
      return List.of(new TimelineView.Indexing(index.events()));
    }
    boolean tooOld = time.toEpochMilli() < index.horizonMs();
    TimelineView frame =
        new TimelineView.Frame(time, index.period(clock.millis()), tooOld ? true : null);
    return tooOld ? List.of(frame) : List.of(frame, indexed(index, time.toEpochMilli(), query));
  }

  @Override
  public long heapBytes() {
    return capacity * BYTES_OF_EVENT;
  }

  @Override
  protected TimelineIndex empty() {
    SealLog.State seals = new SealLog(journal).current();
    return new TimelineIndex(capacity, journal)
        .from(seals.seals().isEmpty() ? 0 : seals.sealedTime().toEpochMilli() + 1);
  }

  @Override
  protected TimelineIndex load(SavedInput in) {
    return new TimelineIndex(capacity, journal).read(in);
  }

  private static TimelineView indexed(TimelineIndex index, long timeMs, ListQuery query) {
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
