package io.mycelium.actors.resident;

import io.mycelium.actors.resident.ResidentState.Run;
import io.mycelium.actors.resident.ResidentState.Stage;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The inputs of a resident's decisions, besides its state.
 *
 * @param targets one for each member of the fleet
 * @param observations the last answer of each task that has answered
 * @param logIndex how far the release log is known
 * @param now the monotonic clock
 */
record Situation(
    Map<NodeId, Target> targets,
    Map<TaskId, Observation> observations,
    long logIndex,
    Duration now) {

  Optional<Observation> of(Run run) {
    return Optional.ofNullable(observations.get(run.task()));
  }

  /**
   * The situation in which a task goes on running on a drained node while that has other tasks,
   * since they may use it.
   */
  Situation stoppingLast(ResidentState state, Predicate<NodeId> busy) {
    Map<NodeId, Target> held = new TreeMap<>(targets);
    state
        .runs()
        .forEach(
            (node, run) -> {
              // A task that has not answered yet may well be running.
              if (Target.Skipped.DRAINED.equals(targets.get(node))
                  && run.stage() == Stage.STARTED
                  && of(run).map(Observation::isRunning).orElse(true)
                  && busy.test(node)) {
                held.put(node, Target.Undecided.STOPS_LAST);
              }
            });
    return new Situation(held, observations, logIndex, now);
  }

  boolean isRunning(Run run) {
    return run.stage() == Stage.STARTED && of(run).filter(Observation::isHealthy).isPresent();
  }

  /** Whether the task is paused on a node that has not returned. */
  boolean awaitsReturn(NodeId node, Run run) {
    return !targets.containsKey(node) && of(run).filter(Observation::paused).isPresent();
  }

  boolean isSteady(Run run) {
    return isRunning(run) && of(run).filter(seen -> seen.isSteady(now)).isPresent();
  }

  /** Why the task on a node has to be replaced; empty if it need not. */
  Optional<String> update(ResidentState state, NodeId node, Run run) {
    if (!(targets.get(node) instanceof Target.Wanted(Version version))) {
      return Optional.empty();
    }
    if (run.revision() != state.revision()) {
      return Optional.of("the rule was replaced, or a restart was requested");
    }
    return version.equals(run.version())
        ? Optional.empty()
        : Optional.of("version %s replaces %s".formatted(version, run.version()));
  }
}
