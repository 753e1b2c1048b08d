package io.mycelium.actors.resident;

import io.mycelium.actors.resident.ResidentState.Run;
import io.mycelium.actors.resident.ResidentState.Stage;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The rules by which a resident starts and stops tasks, as a pure function that returns events. */
final class ResidentDecisions {
  /** The wait after the first failure on a node; it doubles with each further one. */
  static final Duration MIN_BACKOFF = Duration.ofSeconds(1);

  /** The longest wait between two tasks on a node. */
  static final Duration MAX_BACKOFF = Duration.ofMinutes(5);

  /** A task that has run this long starts the count of failures anew. */
  static final Duration RESET_AFTER = Duration.ofMinutes(1);

  /** The most events of one write; the next round handles the rest. */
  static final int MAX_EVENTS = 32;

  private final ResidentName name;
  private final ResidentRule rule;
  private final Situation situation;
  private final List<ResidentEvent> events = new ArrayList<>();
  private ResidentState state;

  private ResidentDecisions(
      ResidentName name, ResidentRule rule, ResidentState state, Situation situation) {
    this.name = name;
    this.rule = rule;
    this.state = state;
    this.situation = situation;
  }

  /** The events that bring the tasks nearer to the rule. */
  static List<ResidentEvent> reconcile(
      ResidentName name, ResidentState state, Situation situation) {
    ResidentRule rule = state.rule();
    if (rule == null) {
      return List.of();
    }
    ResidentDecisions round = new ResidentDecisions(name, rule, state, situation);
    round.state.runs().forEach(round::recordEnd);
    round.state.runs().forEach(round::stop);
    if (!state.removing()) {
      situation.targets().forEach(round::start);
      round.updateBatch();
    } else if (round.state.runs().isEmpty()) {
      round.add(new ResidentEvent.Removed());
    }
    return List.copyOf(round.events);
  }

  static Duration backoff(int failures) {
    return new Backoff(MIN_BACKOFF, MAX_BACKOFF).after(failures);
  }

  private void recordEnd(NodeId node, Run run) {
    Observation end = situation.of(run).filter(Observation::hasEnded).orElse(null);
    if (end == null || run.stage() == Stage.ENDED) {
      return;
    }
    int inARow = end.ran().compareTo(RESET_AFTER) >= 0 ? 1 : run.failures() + 1;
    String reason =
        end.phase() == Phase.SUCCEEDED
            ? "the operation returned, but a resident's should run until it is cancelled"
            : end.detail();
    add(
        new ResidentEvent.TaskEnded(
            node, run.task(), run.stage() == Stage.STOPPING ? 0 : inARow, reason));
  }

  private void stop(NodeId node, Run run) {
    if (run.stage() != Stage.STOPPING) {
      whyStop(node, run)
          .ifPresent(reason -> add(new ResidentEvent.TaskStopping(node, run.task(), reason)));
    }
  }

  private Optional<String> whyStop(NodeId node, Run run) {
    if (state.removing()) {
      return Optional.of("the resident is being removed");
    }
    // A task that has not answered yet may well be running.
    boolean isDown =
        run.stage() == Stage.ENDED || situation.of(run).filter(is -> !is.isHealthy()).isPresent();
    return switch (situation.targets().get(node)) {
      // Only a task that is down: a node that has just joined has not heard all cards yet.
      case null ->
          isDown && !situation.awaitsReturn(node, run)
              ? Optional.of("the node has left the fleet")
              : Optional.empty();
      case Target.Unselected() ->
          Optional.of("the rule, on %s, no longer selects the node".formatted(rule.selector()));
      case Target.Skipped(String reason) -> Optional.of(reason);
      case Target.Undecided _ -> Optional.empty();
      case Target.Wanted _ -> situation.update(state, node, run).filter(_ -> isDown);
    };
  }

  private void start(NodeId node, Target target) {
    if (!(target instanceof Target.Wanted(Version version))) {
      return;
    }
    Run last = state.runs().get(node);
    if (last == null) {
      start(node, version, "the node matches " + rule.selector());
    } else if (last.stage() == Stage.ENDED
        && situation
            .of(last)
            .filter(end -> end.hasLasted(backoff(last.failures()), situation.now()))
            .isPresent()) {
      start(node, version, "restart after a backoff of " + backoff(last.failures()));
    }
  }

  private void start(NodeId node, Version version, String reason) {
    TaskId task = name.task(state.started() + 1);
    add(new ResidentEvent.TaskStarted(node, task, version, situation.logIndex(), reason));
  }

  /**
   * Stops a batch of outdated tasks, if all run steadily; so a failing update goes no further. A
   * batch that one write can't hold goes on whenever a whole write fits beside the unsteady tasks.
   */
  private void updateBatch() {
    long left =
        rule.batchSize()
            - state.runs().entrySet().stream()
                .filter(run -> !situation.isSteady(run.getValue()))
                .filter(run -> !situation.awaitsReturn(run.getKey(), run.getValue()))
                .count();
    if (left < Math.min(rule.batchSize(), MAX_EVENTS)) {
      return;
    }
    for (Map.Entry<NodeId, Run> each : state.runs().entrySet()) {
      Optional<String> reason = situation.update(state, each.getKey(), each.getValue());
      if (reason.isPresent() && left > 0 && situation.isSteady(each.getValue())) {
        add(new ResidentEvent.TaskStopping(each.getKey(), each.getValue().task(), reason.get()));
        left--;
      }
    }
  }

  private void add(ResidentEvent event) {
    if (events.size() < MAX_EVENTS) {
      events.add(event);
      state = state.after(event);
    }
  }
}
