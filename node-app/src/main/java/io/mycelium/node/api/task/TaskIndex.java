package io.mycelium.node.api.task;

import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.saved.Fold;
import io.mycelium.audit.saved.SavedInput;
import io.mycelium.audit.saved.SavedOutput;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.machine.settings.ViewSettings;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The listed tasks, by id and in the order of their submission. Not thread-safe. */
public final class TaskIndex implements Fold {
  /** A list without pages leaves out the oldest finished tasks beyond this size. */
  static final int MAX_UNPAGED = 10_000;

  /** The most characters of all reasons; a reason can be a stack trace. */
  static final long MAX_REASON_CHARS = 32L << 20;

  private static final List<String> STATES =
      List.of("submitted", "placed", "running", "cancelling", "succeeded", "failed", "cancelled");

  private final JournalReader journal;
  private final ViewSettings settings;
  private final InstantSource clock;
  private final Map<String, TaskLine> byId = new HashMap<>();
  private final NavigableMap<Long, TaskLine> byIndex = new TreeMap<>();
  private final NavigableSet<TaskLine> finished =
      new TreeSet<>(
          Comparator.comparingLong(TaskLine::changedMs)
              .thenComparingLong(line -> line.submission().index()));
  private long reasonChars;
  private long sealEvents;

  /** Some tasks, and the cursor of the following page or empty text. */
  public record Page(List<TaskLine> lines, String next) {}

  TaskIndex(JournalReader journal, ViewSettings settings, InstantSource clock) {
    this.journal = journal;
    this.settings = settings;
    this.clock = clock;
  }

  @Override
  public String idPrefix() {
    return TaskLine.ID_PREFIX;
  }

  @Override
  public void add(StoredRow row) {
    String task = row.persistenceId().substring(TaskLine.ID_PREFIX.length());
    // A task that has left the list comes back when it is retried.
    TaskLine before = find(task).or(() -> TaskLine.before(journal, row)).orElse(null);
    TaskLine.next(before, row.ordering(), row.envelope()).ifPresent(this::put);
  }

  private Optional<TaskLine> find(String task) {
    return Optional.ofNullable(byId.get(task));
  }

  Collection<TaskLine> all() {
    return byIndex.values();
  }

  void put(TaskLine line) {
    find(line.task()).ifPresent(this::remove);
    byId.put(line.task(), line);
    byIndex.put(line.submission().index(), line);
    reasonChars += line.reason().length();
    if (line.hasEnded()) {
      finished.add(line);
    }
  }

  /** Drops the tasks that finished first, down to the limits, and those that ended too early. */
  @Override
  public void trim() {
    long endedSinceMs =
        settings.keepFinished().isZero() ? 0 : clock.millis() - settings.keepFinished().toMillis();
    while (!finished.isEmpty()
        && (finished.size() > settings.maxFinished()
            || reasonChars > MAX_REASON_CHARS
            || finished.first().changedMs() < endedSinceMs)) {
      remove(finished.first());
    }
  }

  /** Drops the tasks that ended in the sealed time, and those that have left the journal. */
  void dropSealed(SealLog.State seals) {
    if (seals.head().sequenceNr() == sealEvents || seals.seals().isEmpty()) {
      return;
    }
    for (TaskLine line : List.copyOf(byIndex.headMap(seals.sealedIndex(), true).values())) {
      if ((line.hasEnded() && line.changedMs() <= seals.sealedTime().toEpochMilli())
          || journal.events(TaskLine.ID_PREFIX + line.task(), 1, 1, 1).isEmpty()) {
        remove(line);
      }
    }
    sealEvents = seals.head().sequenceNr();
  }

  private void remove(TaskLine line) {
    byId.remove(line.task());
    byIndex.remove(line.submission().index());
    finished.remove(line);
    reasonChars -= line.reason().length();
  }

  /** A page. Its cursor is the index of a submission, so it stays valid when tasks leave. */
  Page page(ListQuery query) {
    return select(rest(query), query);
  }

  /** A page of the given tasks, which must be in the order of their submission. */
  public static Page page(List<TaskLine> lines, ListQuery query) {
    List<TaskLine> ordered = query.newestFirst() ? lines.reversed() : lines;
    if (query.cursor().isEmpty()) {
      return select(ordered, query);
    }
    long cursor = cursor(query);
    int after = query.newestFirst() ? -1 : 1;
    return select(
        ordered.stream()
            .filter(line -> Long.signum(line.submission().index() - cursor) == after)
            .toList(),
        query);
  }

  private static Page select(Collection<TaskLine> rest, ListQuery query) {
    // The log does not tell these two apart.
    String state = query.state().equals("preparing") ? "placed" : query.state();
    if (!state.isEmpty() && !STATES.contains(state)) {
      throw new IllegalArgumentException(
          "'%s' is no state of a task; use one of %s".formatted(state, String.join(", ", STATES)));
    }
    List<TaskLine> lines = new ArrayList<>();
    for (TaskLine line : rest) {
      if (passes(line, state, query)) {
        if (lines.size() == query.limit() && query.limit() > 0) {
          return new Page(lines, Long.toString(lines.getLast().submission().index()));
        }
        lines.add(line);
      }
    }
    return new Page(query.newestFirst() ? cut(lines.reversed()).reversed() : cut(lines), "");
  }

  private Collection<TaskLine> rest(ListQuery query) {
    NavigableMap<Long, TaskLine> ordered = query.newestFirst() ? byIndex.descendingMap() : byIndex;
    return (query.cursor().isEmpty() ? ordered : ordered.tailMap(cursor(query), false)).values();
  }

  private static long cursor(ListQuery query) {
    if (!query.cursor().matches("[0-9]{1,18}")) {
      throw new IllegalArgumentException(
          "'%s' is no cursor of tasks; use 'next' of the page before".formatted(query.cursor()));
    }
    return Long.parseLong(query.cursor());
  }

  /** Whether a query names a node, and the task's current or final attempt is not there. */
  static boolean isElsewhere(TaskLine line, ListQuery query) {
    return !query.node().isEmpty() && !query.node().equals(line.node());
  }

  /**
   * Whether a task passes the filters. A task that has left a node has no state there.
   *
   * <p>INVARIANT: a drain waits for the tasks in an open state on its node, and for no others.
   */
  static boolean passes(TaskLine line, String state, ListQuery query) {
    return (state.isEmpty() || state.equals(line.state()))
        && (!isElsewhere(line, query)
            || (state.isEmpty() && line.earlier().nodes().contains(query.node())))
        && (query.component().isEmpty()
            || line.submission().components().contains(query.component()))
        && query.sees(line.submission().components().getFirst())
        && query.finds(line.task())
        && query.covers(Instant.ofEpochMilli(line.submission().timeMs()));
  }

  private static List<TaskLine> cut(List<TaskLine> oldestFirst) {
    int excess = oldestFirst.size() - MAX_UNPAGED;
    List<TaskLine> kept = new ArrayList<>();
    for (TaskLine line : oldestFirst) {
      if (excess > 0 && line.hasEnded()) {
        excess--;
      } else {
        kept.add(line);
      }
    }
    return kept;
  }

  @Override
  public void write(SavedOutput out) {
    out.each(
        all(),
        line -> {
          line.submission().write(out);
          line.write(out);
        });
  }

  /** Fills this empty index with the lines that {@link #write} wrote, and returns it. */
  TaskIndex read(SavedInput in) {
    in.each(() -> put(TaskLine.read(in, TaskLine.Submission.read(in))));
    return this;
  }
}
