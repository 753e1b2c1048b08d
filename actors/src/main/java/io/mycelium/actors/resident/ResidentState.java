package io.mycelium.actors.resident;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Folding;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@link ResidentActor}: the rule and its task on each node.
 *
 * @param rule null before it is added and after it is removed
 * @param revision incremented by a restart, and by a rule that changes the component or the work
 * @param started the number of tasks started under this name, also before a removal
 * @param logIndex the highest index of the release log by which a version was chosen
 */
@EventType(name = "resident.state", version = 2, baseVersion = 1)
public record ResidentState(
    @Nullable ResidentRule rule,
    boolean removing,
    long revision,
    long started,
    long logIndex,
    Map<NodeId, Run> runs)
    implements Folding<ResidentEvent, ResidentState> {
  /** Before the first event. */
  public static final ResidentState EMPTY = new ResidentState(null, false, 0, 0, 0, Map.of());

  /**
   * The latest task on one node.
   *
   * @param failures how many tasks in a row have ended unexpectedly on the node
   * @param failure why the last of them ended
   */
  public record Run(
      TaskId task, Version version, long revision, Stage stage, int failures, String failure) {
    private Run at(Stage next, int nowFailures, String nowFailure) {
      return new Run(task, version, revision, next, nowFailures, nowFailure);
    }
  }

  /** The stage of the task on a node, as the resident has recorded it. */
  public enum Stage {
    /** Submitted, or about to be. */
    STARTED,
    /** Cancelled, or about to be. */
    STOPPING,
    /** Ended unexpectedly; the next task waits for the backoff. */
    ENDED
  }

  /** Sorts the runs by node. */
  public ResidentState {
    // A map that is known to be sorted is copied without comparing its keys.
    runs = Collections.unmodifiableSortedMap(new TreeMap<>(runs));
  }

  @Override
  public ResidentState after(ResidentEvent event) {
    return switch (event) {
      case ResidentEvent.RuleSet(var next) -> {
        boolean sameTasks = rule != null && rule.hasTasksOf(next);
        yield new ResidentState(
            next, false, sameTasks ? revision : revision + 1, started, logIndex, runs);
      }
      case ResidentEvent.TaskStarted(var node, var task, var version, long index, _) -> {
        Run last = runs.get(node);
        Run run = new Run(task, version, revision, Stage.STARTED, 0, "");
        yield new ResidentState(rule, removing, revision, started + 1, index, runs)
            .with(node, last == null ? run : run.at(Stage.STARTED, last.failures, last.failure));
      }
      case ResidentEvent.TaskStopping(var node, _, _) ->
          with(node, run(node).stage == Stage.ENDED ? null : run(node).at(Stage.STOPPING, 0, ""));
      case ResidentEvent.TaskEnded(var node, _, int failures, var reason) ->
          with(node, failures == 0 ? null : run(node).at(Stage.ENDED, failures, reason));
      case ResidentEvent.RanOffline _ -> this;
      case ResidentEvent.RestartRequested() ->
          new ResidentState(rule, removing, revision + 1, started, logIndex, runs);
      case ResidentEvent.RemovalRequested() ->
          new ResidentState(rule, true, revision, started, logIndex, runs);
      case ResidentEvent.Removed() ->
          new ResidentState(null, false, revision, started, logIndex, runs);
    };
  }

  private Run run(NodeId node) {
    return Objects.requireNonNull(runs.get(node), () -> "no task is recorded on node " + node);
  }

  private ResidentState with(NodeId node, @Nullable Run run) {
    Map<NodeId, Run> next = new TreeMap<>(runs);
    next.compute(node, (_, _) -> run);
    return new ResidentState(rule, removing, revision, started, logIndex, next);
  }
}
