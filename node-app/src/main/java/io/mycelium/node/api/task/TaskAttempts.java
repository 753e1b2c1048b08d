package io.mycelium.node.api.task;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.OfflineRun;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCipher;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.audit.views.UsageView;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ViewsApi.AttemptFacts;
import io.mycelium.fleet.routes.ViewsApi.AttemptPause;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.persistence.JournalReader;
import io.mycelium.runtime.AttemptUsage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The attempts of one task, folded from its events: their nodes, times, outcomes and logs. */
public final class TaskAttempts {
  private static final int MAX_SHOWN = 100;

  /**
   * An attempt, or a run that a worker has started by itself.
   *
   * @param node null if the task's events are archived
   * @param ended null until it ends, and if the task's events are archived
   * @param copy its log among the fleet's files, if an event names it
   * @param shown its entry in the list of attempts; null if no event has placed it
   */
  public record Attempt(
      long number,
      @Nullable NodeId node,
      boolean hasRun,
      @Nullable Instant ended,
      @Nullable TaskFile copy,
      @Nullable Resource shown) {
    public boolean isOpen() {
      return node != null && ended == null;
    }

    private Attempt started(Instant time) {
      return new Attempt(number, node, true, ended, copy, with(new AttemptFacts.Running(time)));
    }

    private Attempt over(AttemptFacts.Ended end) {
      return new Attempt(number, node, hasRun, end.ended(), copy, with(end));
    }

    private Attempt showing(AttemptFacts more) {
      return new Attempt(number, node, hasRun, ended, copy, with(more));
    }

    private Attempt logged(TaskFile log) {
      return new Attempt(number, node, true, ended, log, shown);
    }

    private @Nullable Resource with(AttemptFacts facts) {
      return shown == null ? null : shown.with(facts);
    }
  }

  /**
   * The last attempt that has run.
   *
   * @param ended null while it runs
   * @param usage null unless it was measured
   */
  public record Run(Instant started, @Nullable Instant ended, @Nullable AttemptUsage usage) {}

  private final NavigableMap<Long, Attempt> attempts = new TreeMap<>();

  /** The pauses of the latest attempt. */
  private final List<AttemptPause> pauses = new ArrayList<>();

  private Duration pausedFor = Duration.ZERO;

  /** The last time at which its program is known to have run. */
  private Instant lastRunning = Instant.EPOCH;

  private @Nullable NodeId placedOn;
  private Instant waitsSince = Instant.EPOCH;
  private @Nullable Run run;
  private long latest;
  private boolean known;
  private boolean ended;

  /** Reads the events of a task. */
  public static TaskAttempts read(JournalReader journal, TaskId id) {
    return EntityClient.reading(
        () -> {
          TaskAttempts task = new TaskAttempts();
          journal.forEach(TaskLine.ID_PREFIX + id.value(), 1, row -> task.add(row.envelope()));
          return task;
        });
  }

  /** The attempts of an archived task, for which only their count is known. */
  public static TaskAttempts archived(long count) {
    TaskAttempts task = new TaskAttempts();
    LongStream.rangeClosed(1, count)
        .forEach(n -> task.attempts.put(n, new Attempt(n, null, true, null, null, null)));
    task.latest = count;
    task.known = true;
    task.ended = true;
    return task;
  }

  private void add(Envelope envelope) {
    add(TaskActor.EVENTS.decode(envelope.payload()), envelope.time().wall());
  }

  /** Folds the task's next event. */
  void add(TaskEvent event, Instant time) {
    switch (TaskCipher.withoutMessage(event)) {
      case TaskEvent.Submitted _, TaskEvent.Retried _ -> {
        known = true;
        ended = false;
        waitsSince = time;
      }
      case TaskEvent.Placed placed -> place(placed, time);
      case TaskEvent.Running _ -> {
        run = new Run(time, null, null);
        attempts.computeIfPresent(latest, (_, open) -> open.started(time));
      }
      case TaskEvent.Adoptable adoptable -> lastRunning = adoptable.at();
      case TaskEvent.Paused pause -> {
        if (!isPaused()) {
          addPause(new AttemptPause(pause.at(), null));
        }
      }
      case TaskEvent.Adopted adopted -> {
        if (isPaused()) {
          Instant recorded = pauses.removeLast().from();
          Instant from = Collections.min(List.of(recorded, pausedSince(adopted)));
          pausedFor = pausedFor.plus(Duration.between(from, adopted.at()));
          lastRunning = adopted.at();
          addPause(new AttemptPause(from, adopted.at()));
        }
      }
      case TaskEvent.AttemptLost lost -> endAttempt(time, "lost", lost.reason());
      case TaskEvent.AttemptFailed failed -> endAttempt(time, "failed", failed.reason());
      case TaskEvent.LogKept(long number, TaskFile log) -> {
        // A run that a worker has started by itself has no other event here.
        attempts.putIfAbsent(number, new Attempt(number, placedOn, true, time, null, null));
        keepLog(number, log);
      }
      case TaskEvent.Succeeded end -> endTask(end, time, "succeeded", "");
      case TaskEvent.Failed end -> endTask(end, time, "failed", end.reason());
      case TaskEvent.Cancelled end -> endTask(end, time, "cancelled", end.reason());
      default -> {}
    }
    if (event instanceof TaskEvent.Measured end && end.usage() != null && run != null) {
      run = new Run(run.started(), run.ended(), end.usage());
      AttemptFacts used = new AttemptFacts.Used(UsageView.of(end.usage()));
      attempts.computeIfPresent(latest, (_, attempt) -> attempt.showing(used));
    }
  }

  /** A fleet of one node records a pause only at its end, but the node has measured the rest. */
  private Instant pausedSince(TaskEvent.Adopted adopted) {
    return run == null
        ? adopted.at()
        : Collections.max(List.of(lastRunning, run.started().plus(pausedFor).plus(adopted.ran())));
  }

  private boolean isPaused() {
    return !pauses.isEmpty() && pauses.getLast().to() == null;
  }

  private void addPause(AttemptPause pause) {
    pauses.add(pause);
    if (pauses.size() > MAX_SHOWN) {
      pauses.removeFirst();
    }
    attempts.computeIfPresent(
        latest, (_, attempt) -> attempt.showing(new AttemptFacts.Paused(List.copyOf(pauses))));
  }

  private void place(TaskEvent.Placed placed, Instant time) {
    endAttempt(time, "moved", "");
    latest = placed.attempt();
    pauses.clear();
    pausedFor = Duration.ZERO;
    placedOn = placed.node();
    AttemptFacts facts = new AttemptFacts.Placed(latest, placed.node().value(), waitsSince, time);
    Resource shown = Resource.of(Long.toString(latest), facts);
    attempts.put(latest, new Attempt(latest, placedOn, false, null, null, shown));
  }

  /** Ends the open attempt; a task that waits has none. */
  private void endAttempt(Instant time, String outcome, String reason) {
    Attempt attempt = attempts.get(latest);
    if (attempt != null && attempt.isOpen()) {
      attempts.put(latest, attempt.over(new AttemptFacts.Ended(time, outcome, reason)));
      waitsSince = time;
      if (run != null && run.ended() == null) {
        run = new Run(run.started(), time, null);
      }
    }
  }

  private void endTask(TaskEvent.Outcome end, Instant time, String outcome, String reason) {
    endAttempt(time, outcome, reason);
    AttemptFiles files = end.files();
    TaskFile log = files == null ? null : files.log();
    if (log != null) {
      keepLog(end.attempt(), log);
    }
    ended = true;
  }

  private void keepLog(long number, TaskFile log) {
    attempts.computeIfPresent(number, (_, attempt) -> attempt.logged(log));
  }

  /** The last attempts that were placed, oldest first. */
  public List<Resource> shown() {
    List<Resource> all =
        attempts.values().stream().map(Attempt::shown).filter(Objects::nonNull).toList();
    return all.subList(Math.max(0, all.size() - MAX_SHOWN), all.size());
  }

  /** The attempts that have run, with numbers from {@code first} up to below {@code limit}. */
  public List<Attempt> ran(long first, long limit) {
    return attempts.subMap(first, limit).values().stream().filter(Attempt::hasRun).toList();
  }

  /** Empty if no attempt has run, or if the task's events are archived. */
  public Optional<Run> run() {
    return Optional.ofNullable(run);
  }

  public boolean hasRun(long number) {
    Attempt attempt = attempts.get(number);
    return attempt != null && attempt.hasRun();
  }

  /** The number of the last attempt that was placed. */
  public long latest() {
    return latest;
  }

  /** The run whose log is shown by default; 1 if there is none. */
  public long lastRun() {
    List<Attempt> runs = ran(0, limitOfRuns());
    return runs.isEmpty() ? 1 : runs.getLast().number();
  }

  /** A reader of an open task stays below this number, and so waits for its next attempt. */
  public long limitOfRuns() {
    return ended ? Long.MAX_VALUE : Math.max(latest, OfflineRun.BASE) + 1;
  }

  public boolean isKnown() {
    return known;
  }

  public boolean hasEnded() {
    return ended;
  }
}
