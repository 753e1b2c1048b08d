package io.mycelium.node.api.drain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.node.api.DrainOrder;
import java.io.Serial;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the steps of a drain or a resume as tasks, and waits for them. */
record StepTasks(DrainedFleet fleet, DrainOrder order, Principal who, Observer observer) {
  static final Duration POLL = Duration.ofMillis(300);

  /** Progress is shown only for a step that takes longer than this. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  private static final Duration CANCEL_LIMIT = Duration.ofSeconds(5);
  private static final int MAX_SEARCHED = 100;
  private static final Set<String> ENDED = Set.of("succeeded", "failed", "cancelled");
  private static final Pattern TRACE =
      Pattern.compile("^\\S+\\.\\w+Exception: |\\R[ \\t]+(at \\S+\\(.*|\\.\\.\\. \\d+ more)");

  /** The run that the steps belong to. */
  interface Observer {
    /** Reports progress. */
    void say(DrainWork.DrainLine line);

    /** Throws {@link CancelledException} if the opposite order has been given. */
    void requireWanted();

    /** Whether a later order of the same kind waits for the steps, with a limit of its own. */
    boolean isRepeated();
  }

  /** Ends a run whose order no longer holds. */
  static final class CancelledException extends RuntimeException {
    @Serial private static final long serialVersionUID = 1L;

    CancelledException(String message) {
      super(message);
    }
  }

  /**
   * Runs a step, or waits for its open task. A step that is late is cancelled, so that it can't
   * undo a later one.
   *
   * @param placementLimit how long no node may be eligible
   * @throws RefusedException if it does not succeed
   */
  Resource run(
      String key, Function<TaskId, TaskSubmission> step, Duration limit, Duration placementLimit) {
    observer.requireWanted();
    String start =
        prefix(order.drained())
            + UUID.nameUUIDFromBytes(key.getBytes(UTF_8)).toString().substring(0, 8);
    TaskId id =
        open(start)
            .filter(task -> !task.text("state").equals("cancelling"))
            .map(task -> new TaskId(task.name()))
            .findFirst()
            .orElseGet(() -> submit(step.apply(new TaskId(start + "-" + UUID.randomUUID()))));
    Resource ended;
    try {
      ended = await(id, limit, placementLimit);
    } catch (RefusedException | CancelledException e) {
      if (e instanceof CancelledException || !observer.isRepeated()) {
        var _ = fleet.tasks().cancel(id, who);
      }
      throw e;
    }
    return switch (ended.text("state")) {
      case "succeeded" -> ended;
      case "cancelled" ->
          throw new CancelledException(
              "its task %s was cancelled, as a resume or a drain does".formatted(id));
      default ->
          throw new RefusedException(TRACE.matcher(ended.text("reason")).replaceAll("").strip());
    };
  }

  /** Cancels the open steps of the opposite order, whichever node has submitted them. */
  void cancelOpposite() {
    List<TaskId> steps =
        open(prefix(!order.drained())).map(task -> new TaskId(task.name())).toList();
    for (TaskId step : steps) {
      observer.requireWanted();
      var _ = fleet.tasks().cancel(step, who);
    }
    for (TaskId step : steps) {
      var _ = fleet.tasks().await(step, CANCEL_LIMIT);
    }
  }

  private String prefix(boolean drained) {
    return "node-%s-%s-".formatted(drained ? "drain" : "resume", order.node().shortForm());
  }

  private Stream<Resource> open(String start) {
    return fleet
        .tasks()
        .list(new ListQuery("", "", "", null, null, true, MAX_SEARCHED, "", start))
        .stream()
        .filter(task -> task.name().startsWith(start) && !ENDED.contains(task.text("state")));
  }

  private TaskId submit(TaskSubmission task) {
    if (fleet.tasks().submit(task, who) instanceof Outcome.Refused refused) {
      throw new RefusedException(refused.message());
    }
    return task.id();
  }

  private Resource await(TaskId id, Duration limit, Duration placementLimit) {
    Duration start = fleet.clock().now();
    while (true) {
      Resource task =
          fleet
              .tasks()
              .await(id, POLL)
              .orElseThrow(() -> new RefusedException("there is no task '%s'".formatted(id)));
      String state = task.text("state");
      if (ENDED.contains(state)) {
        return task;
      }
      observer.requireWanted();
      Duration waited = fleet.clock().now().minus(start);
      String reason = task.text("reason").lines().findFirst().orElse("");
      if (waited.compareTo(limit.plus(QUIET)) > 0) {
        throw new RefusedException(
            "task %s is %s after %d s: %s".formatted(id, state, limit.toSeconds(), reason));
      }
      if (waited.compareTo(placementLimit) > 0
          && task.facts().get("why-not") instanceof Map<?, ?> whyNot) {
        throw new RefusedException(
            whyNot.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue())
                .collect(Collectors.joining("; ", "no node can run it; ", "")));
      }
      if (waited.compareTo(QUIET) > 0) {
        observer.say(
            new DrainWork.DrainLine(
                (state + " " + reason).strip(),
                task.facts().get("progress") instanceof Double done ? done : null));
      }
    }
  }
}
