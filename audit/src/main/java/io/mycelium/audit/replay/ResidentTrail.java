package io.mycelium.audit.replay;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentEvent;
import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.resident.ResidentState;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.fleet.api.ResourceKind;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Picks the events of a resident that explain it or one of its tasks, and puts them in words. */
final class ResidentTrail extends Trail {
  /** The most events that are kept besides the rule; a failing resident has thousands. */
  private static final int MAX_EVENTS = 300;

  ResidentTrail() {
    super(
        ResourceKind.RESIDENTS, "Why a resident started and stopped its tasks", ResidentName::new);
  }

  @Override
  String explain(String name, Steps steps) {
    Latest latest = new Latest(null);
    ResidentState state = steps.replay(ResidentActor.TYPE, name, latest::add);
    if (state.equals(ResidentState.EMPTY)) {
      throw missing(name, steps.time());
    }
    latest.addTo(steps, name);
    steps.omitted(latest.omitted);
    return summary(name, state, steps.time());
  }

  @Override
  void addOrigin(TaskOrigin origin, Steps steps) {
    if (origin instanceof TaskOrigin.Resident(String name, _)) {
      Latest latest = new Latest(origin.task());
      var _ = steps.replay(ResidentActor.TYPE, name, latest::add);
      latest.addTo(steps, name);
    }
  }

  /** The last events of one task, or of all if {@code task} is null, and their rule. */
  private static final class Latest {
    private final @Nullable TaskId task;
    private final Deque<Recorded<ResidentEvent, ResidentState>> events = new ArrayDeque<>();
    private @Nullable Recorded<ResidentEvent, ResidentState> rule;
    private long omitted;

    Latest(@Nullable TaskId task) {
      this.task = task;
    }

    void add(Recorded<ResidentEvent, ResidentState> recorded) {
      if (recorded.event() instanceof ResidentEvent.RuleSet && (task == null || events.isEmpty())) {
        rule = recorded;
      }
      if (task == null || task.equals(taskOf(recorded.event()))) {
        events.add(recorded);
      }
      if (events.size() > MAX_EVENTS) {
        events.removeFirst();
        omitted++;
      }
    }

    void addTo(Steps steps, String name) {
      if (!events.isEmpty()) {
        Stream.concat(Stream.ofNullable(rule), events.stream())
            .forEach(recorded -> steps.add(recorded, sentence(name, recorded)));
      }
    }
  }

  private static @Nullable TaskId taskOf(ResidentEvent event) {
    return switch (event) {
      case ResidentEvent.TaskStarted e -> e.task();
      case ResidentEvent.TaskStopping e -> e.task();
      case ResidentEvent.TaskEnded e -> e.task();
      case ResidentEvent.RanOffline e -> e.run().task();
      case ResidentEvent.RuleSet _,
          ResidentEvent.RestartRequested _,
          ResidentEvent.RemovalRequested _,
          ResidentEvent.Removed _ ->
          null;
    };
  }

  private static String summary(String name, ResidentState state, Instant time) {
    if (state.rule() == null) {
      return "At %s, resident %s had been removed.".formatted(time, name);
    }
    String nodes =
        state.runs().entrySet().stream()
            .filter(run -> run.getValue().stage() != ResidentState.Stage.ENDED)
            .map(run -> Sentences.node(run.getKey()))
            .collect(Collectors.joining(", "));
    return "At %s, resident %s had %s."
        .formatted(time, name, nodes.isEmpty() ? "no task" : "a task on " + nodes);
  }

  private static String sentence(String name, Recorded<ResidentEvent, ResidentState> recorded) {
    String who = Sentences.who(recorded.envelope().cause());
    return switch (recorded.event()) {
      case ResidentEvent.RuleSet(var set) ->
          "%s %s resident %s: operation '%s' of %s%s on %s."
              .formatted(
                  who,
                  recorded.before().rule() == null ? "added" : "replaced",
                  name,
                  set.work().operation(),
                  set.component(),
                  set.range().equals(VersionRange.ANY) ? "" : " " + set.range(),
                  set.selector());
      case ResidentEvent.TaskStarted e ->
          "%s started task %s in version %s on %s: %s."
              .formatted(who, e.task(), e.version(), Sentences.node(e.node()), e.reason());
      case ResidentEvent.TaskStopping e ->
          "%s decided to stop task %s on %s: %s."
              .formatted(who, e.task(), Sentences.node(e.node()), e.reason());
      case ResidentEvent.TaskEnded e when e.failures() == 0 ->
          "Task %s has stopped.".formatted(e.task());
      case ResidentEvent.TaskEnded e ->
          "Task %s ended unasked, failure %d on %s: %s."
              .formatted(e.task(), e.failures(), Sentences.node(e.node()), e.reason());
      case ResidentEvent.RanOffline(var node, var run) ->
          "Task %s ran in version %s on %s without a link, as attempt %d, from %s to %s by that worker's clock: %s."
              .formatted(
                  run.task(),
                  run.version(),
                  Sentences.node(node),
                  run.attempt(),
                  Instant.ofEpochMilli(run.fromMs()),
                  Instant.ofEpochMilli(run.untilMs()),
                  run.outcome());
      case ResidentEvent.RestartRequested() ->
          "%s asked to restart resident %s.".formatted(who, name);
      case ResidentEvent.RemovalRequested() ->
          "%s asked to remove resident %s.".formatted(who, name);
      case ResidentEvent.Removed() -> "Resident %s was removed.".formatted(name);
    };
  }
}
