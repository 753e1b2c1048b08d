package io.mycelium.audit.replay;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.fleet.api.ResourceKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Picks the events that explain a schedule or one of its runs. */
final class ScheduleTrail extends Trail {
  /** The most events that are shown besides the first. */
  private static final int MAX_EVENTS = 100;

  ScheduleTrail() {
    super(
        ResourceKind.SCHEDULES,
        "Why the runs of a schedule happened or were skipped",
        ScheduleName::new);
  }

  @Override
  String explain(String name, Steps steps) {
    ScheduleName schedule = new ScheduleName(name);
    ScheduleState state =
        steps.addFirstAndLast(
            ScheduleActor.TYPE,
            name,
            MAX_EVENTS,
            _ -> true,
            each -> JobSentences.of(schedule, each));
    if (state.equals(ScheduleState.EMPTY)) {
      throw missing(name, steps.time());
    }
    return state.set() == null
        ? "At %s, schedule %s had been removed.".formatted(steps.time(), name)
        : "At %s, schedule %s was %s; open runs: %d."
            .formatted(
                steps.time(),
                name,
                state.paused() ? "paused" : "active",
                state.runs().open().size());
  }

  @Override
  void addOrigin(TaskOrigin origin, Steps steps) {
    if (origin instanceof TaskOrigin.ScheduledRun run) {
      addRun(run, steps);
    }
  }

  /** Adds the event that made a task or a job due, and the rule of that time. */
  static void addRun(TaskOrigin.ScheduledRun origin, Steps steps) {
    ScheduleName name = new ScheduleName(origin.schedule());
    String run = origin.task().value();
    List<Recorded<ScheduleEvent, ScheduleState>> rule = new ArrayList<>();
    var _ =
        steps.replay(
            ScheduleActor.TYPE,
            name.value(),
            each -> {
              if (each.event() instanceof ScheduleEvent.RuleSet) {
                rule.clear();
                rule.add(each);
              } else if (each.before().after(each.event()).runs().open().contains(run)
                  && !each.before().runs().open().contains(run)) {
                Stream.concat(rule.stream(), Stream.of(each))
                    .forEach(step -> steps.add(step, JobSentences.of(name, step)));
              }
            });
  }
}
