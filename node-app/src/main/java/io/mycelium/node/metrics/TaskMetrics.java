package io.mycelium.node.metrics;

import io.mycelium.actors.task.TaskObserver;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.TaskId;
import io.mycelium.node.api.Metric;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Counts and times the tasks whose entities live on this node. Each task has one entity, so the sum
 * over all nodes is the fleet's, and a scrape reads nothing from the journal.
 */
public final class TaskMetrics implements TaskObserver {
  private static final String WAITING = "submitted";
  private static final List<String> OPEN = List.of(WAITING, "placed", "running", "cancelling");
  private static final List<String> FINISHED = List.of("succeeded", "failed", "cancelled");

  private final Latency placement =
      new Latency(
          "placement_duration_seconds",
          "Time from a task's submission, retry or lost attempt until its placement is stored",
          Latency.LONG);
  private final Latency duration =
      new Latency(
              "task_duration_seconds",
              "Time from a task's submission or retry until its outcome is stored",
              Latency.LONG,
              "state")
          .with(FINISHED);

  private final Map<TaskId, Open> open = new ConcurrentHashMap<>();
  private final Map<String, Long> finished = new ConcurrentHashMap<>();
  private final LongSupplier nanos;

  /** {@code waitingNanos} is when its last wait for a node began. */
  private record Open(
      String state, long attempt, int inputBytes, long submittedNanos, long waitingNanos) {
    Open(TaskState.Open task, long submittedNanos, long waitingNanos) {
      this(
          name(task),
          task.attempt(),
          task.order().body().work().input().length,
          submittedNanos,
          waitingNanos);
    }
  }

  /** Measures with this monotonic clock. */
  public TaskMetrics(LongSupplier nanos) {
    this.nanos = nanos;
  }

  @Override
  public void recovered(TaskId task, TaskState state) {
    if (state instanceof TaskState.Open current) {
      long now = nanos.getAsLong();
      open.put(task, new Open(current, now, now));
    }
  }

  @Override
  public Consumer<TaskState> writing(TaskId task) {
    long begun = nanos.getAsLong();
    return state -> stored(task, state, begun);
  }

  @Override
  public void left(TaskId task) {
    open.remove(task);
  }

  private void stored(TaskId task, TaskState state, long begun) {
    long now = nanos.getAsLong();
    if (state instanceof TaskState.Open current) {
      Open before = open.getOrDefault(task, new Open(WAITING, 0, 0, begun, begun));
      long since = before.state().equals(WAITING) ? before.waitingNanos() : begun;
      if (current instanceof TaskState.Attempting && current.attempt() > before.attempt()) {
        placement.observe(now - since);
      }
      open.put(task, new Open(current, before.submittedNanos(), since));
    } else if (state instanceof TaskState.Ended ended) {
      Open before = open.remove(task);
      if (before != null) {
        String outcome = ended.outcome().name().toLowerCase(Locale.ROOT);
        duration.observe(now - before.submittedNanos(), outcome);
        finished.merge(outcome, 1L, Long::sum);
      }
    }
  }

  private static String name(TaskState.Open state) {
    return switch (state) {
      case TaskState.Waiting _ -> WAITING;
      case TaskState.Placed _ -> "placed";
      case TaskState.Paused _ -> "running";
      case TaskState.Running running -> running.cancelling() ? "cancelling" : "running";
    };
  }

  /** The open tasks now, and those that have finished, by state. */
  public List<Metric> counts() {
    Map<String, Long> now = new HashMap<>();
    open.values().forEach(task -> now.merge(task.state(), 1L, Long::sum));
    List<Metric> all = new ArrayList<>();
    for (String state : OPEN) {
      all.add(
          new Metric(
              "tasks",
              "Open tasks that this node coordinates, wherever they run",
              Metric.Type.GAUGE,
              Map.of("state", state),
              now.getOrDefault(state, 0L)));
    }
    for (String state : FINISHED) {
      all.add(
          new Metric(
              "tasks_finished_total",
              "Tasks that finished while this node coordinated them",
              Metric.Type.COUNTER,
              Map.of("state", state),
              finished.getOrDefault(state, 0L)));
    }
    return all;
  }

  /** The number of tasks that wait for a node. */
  public long waiting() {
    return open.values().stream().filter(task -> task.state().equals(WAITING)).count();
  }

  /** The input that the waiting tasks hold together. */
  public long waitingInputBytes() {
    return open.values().stream()
        .filter(task -> task.state().equals(WAITING))
        .mapToLong(Open::inputBytes)
        .sum();
  }

  /** The histograms. */
  public List<MetricSnapshot> histograms() {
    return List.of(placement.collect(), duration.collect());
  }
}
