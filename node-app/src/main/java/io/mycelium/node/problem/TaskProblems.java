package io.mycelium.node.problem;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.task.TaskActivity;
import io.mycelium.actors.task.TaskActivity.Kind;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Problem;
import io.mycelium.runtime.lifecycle.ComponentState;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the tasks that are held up or keep failing. A queued task is held up only if none of its
 * nodes has a task that will end, or if those tasks free too little memory. Any member may host
 * such a task, so the reports of all decide.
 */
public final class TaskProblems {
  /** These limits keep a report within one message. */
  static final int MAX_REPORTED = 50;

  private static final int MAX_NODES = 16;

  private TaskProblems() {}

  /**
   * The state of the open tasks whose entities live on one member.
   *
   * @param omitted how many further problems it has
   * @param busy the short ids of the nodes, and the subjects, that have a task which will end
   */
  public record Report(
      List<HeldUp> heldUp, long omitted, List<String> busy, List<HeldMemory> memory)
      implements ApiRecord {}

  /**
   * A possible problem; {@code queuedOn} has the short ids of nodes if the task only lacks room.
   */
  public record HeldUp(Problem problem, List<String> queuedOn, List<Shortage> shortages)
      implements ApiRecord {
    HeldUp(Problem problem, List<String> queuedOn) {
      this(problem, queuedOn, List.of());
    }
  }

  /** The memory for components that a task lacks on the node with this short id. */
  public record Shortage(String node, long bytes) implements ApiRecord {}

  /** Whether an id is that of a replica or a resident, which keep their memory. */
  public static boolean isEndless(TaskId task) {
    return TaskOrigin.claimedBy(task) instanceof TaskOrigin.Endless;
  }

  /** The node and the subject for which a task shows that work goes on. */
  static List<String> busy(TaskActivity activity) {
    if (activity.kind() == Kind.QUEUED
        || activity.nodes().isEmpty()
        || activity.origin() instanceof TaskOrigin.Endless) {
      return List.of();
    }
    String node = activity.nodes().getFirst().shortForm();
    TaskOwner owner = TaskOwner.of(activity.origin(), activity.component());
    return owner.isGroup() ? List.of(node, owner.subject()) : List.of(node);
  }

  static Report report(
      Map<TaskId, TaskActivity> open, Set<String> justBusy, Duration limit, Instant now) {
    Set<String> busy = new HashSet<>(justBusy);
    open.values().forEach(activity -> busy.addAll(busy(activity)));
    Map<String, HeldUp> found = new LinkedHashMap<>();
    open.entrySet().stream()
        // A service replaces its waiting tasks, so it is judged by its own events.
        .filter(task -> !(task.getValue().origin() instanceof TaskOrigin.Replica))
        // A start far ahead comes from a wrong clock, and must not hide the task.
        .filter(task -> Duration.between(task.getValue().since(), now).abs().compareTo(limit) >= 0)
        .flatMap(task -> heldUp(task.getKey(), task.getValue(), busy).stream())
        .sorted(
            Comparator.<HeldUp, Boolean>comparing(each -> !each.queuedOn().isEmpty())
                .thenComparing(each -> each.queuedOn().stream().anyMatch(busy::contains))
                .thenComparing(each -> each.shortages().isEmpty())
                .thenComparing(each -> each.problem().since()))
        .forEachOrdered(each -> found.putIfAbsent(each.problem().id(), each));
    return new Report(
        found.values().stream().limit(MAX_REPORTED).toList(),
        found.values().stream()
            .skip(MAX_REPORTED)
            .filter(each -> each.queuedOn().isEmpty())
            .count(),
        List.copyOf(busy),
        HeldMemory.of(open));
  }

  private static Optional<HeldUp> heldUp(TaskId task, TaskActivity activity, Set<String> busy) {
    return switch (activity.kind()) {
      case PASSIVE, WORKING -> Optional.empty();
      case NO_NODE ->
          Optional.of(
              new HeldUp(
                  problem(
                      task,
                      activity,
                      "finds no node that can take it",
                      "start or add a node that fits"),
                  List.of()));
      case PAUSED ->
          Optional.of(
              new HeldUp(
                  problem(
                      task,
                      activity,
                      "is paused",
                      "bring its node back, move a task without --on with 'mycelium node drain NODE --move'"),
                  List.of()));
      case NO_ROOM ->
          Optional.of(
              new HeldUp(
                  problem(
                      task,
                      activity,
                      "waits for capacity that no running task will free",
                      "add a node, or free memory that services or residents hold"),
                  List.of()));
      case VERSION_LIMIT ->
          Optional.of(
              new HeldUp(
                  problem(
                      task,
                      activity,
                      "waits because its node runs the limit of %d versions of %s"
                          .formatted(ComponentState.MAX_LIVE_SLOTS, activity.component()),
                      "add a node, cancel the tasks of an old version"),
                  List.of()));
      case PREPARING ->
          Optional.of(
              new HeldUp(
                  problem(task, activity, "can't fetch or load its components", "correct that"),
                  List.of()));
      case AWAITING_FILES ->
          Optional.of(
              new HeldUp(
                  problem(
                      task,
                      activity,
                      "can't fetch its inputs or store its outputs",
                      "correct that"),
                  List.of()));
      case FAILING ->
          Optional.of(
              new HeldUp(problem(task, activity, "keeps failing", "correct that"), List.of()));
      case QUEUED ->
          Optional.of(
              new HeldUp(
                  problem(
                      task,
                      activity,
                      "waits for capacity that no running task will free",
                      "add a node, or free capacity that services, residents or virtual machines hold"),
                  activity.nodes().stream()
                      .map(NodeId::shortForm)
                      .sorted(Comparator.comparing(node -> !busy.contains(node)))
                      .limit(MAX_NODES)
                      .toList(),
                  shortages(activity)));
    };
  }

  private static List<Shortage> shortages(TaskActivity activity) {
    return activity.memory().missingBytes().entrySet().stream()
        .map(each -> new Shortage(each.getKey().shortForm(), each.getValue()))
        .sorted(Comparator.comparingLong(Shortage::bytes).thenComparing(Shortage::node))
        .limit(MAX_NODES)
        .toList();
  }

  private static Problem problem(TaskId task, TaskActivity activity, String says, String then) {
    TaskOwner owner = TaskOwner.of(activity.origin(), activity.component());
    return owner
        .code()
        .of(
            owner.subject(),
            activity.since(),
            "task %s %s".formatted(task, says),
            "'mycelium describe task %s' gives the reason; %s, or run 'mycelium %s'"
                .formatted(task, then, owner.stop()))
        .of(activity.component().value());
  }
}
