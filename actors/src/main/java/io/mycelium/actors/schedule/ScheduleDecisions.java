package io.mycelium.actors.schedule;

import io.mycelium.actors.job.Launch;
import io.mycelium.actors.job.Submitter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The rules of {@link ScheduleActor}, as pure functions. */
final class ScheduleDecisions {
  /** The most runs of one schedule that run or are queued. */
  static final int MAX_OPEN_RUNS = 100;

  /** A run that is noticed later than this counts as missed. A failover takes less. */
  static final Duration MAX_LATENESS = Duration.ofMinutes(2);

  private ScheduleDecisions() {}

  /** A rule with the same times takes over the runs that are just becoming due. */
  static List<ScheduleEvent> set(
      ScheduleState state, ScheduleRule rule, Submitter by, Instant now) {
    boolean sameTimes =
        state.set() != null
            && state.rule().cron().equals(rule.cron())
            && state.rule().timeZone().equals(rule.timeZone());
    boolean same =
        sameTimes
            && state.rule().equals(rule)
            && state.owner().name().equals(by.name())
            && state.owner().role().equals(by.role());
    return same
        ? List.of()
        : List.of(new ScheduleEvent.RuleSet(rule, by, sameTimes ? state.through() : now));
  }

  static List<ScheduleEvent> pause(ScheduleState state, boolean paused, Instant now) {
    return state.set() == null || state.paused() == paused
        ? List.of()
        : List.of(paused ? new ScheduleEvent.Paused() : new ScheduleEvent.Resumed(now));
  }

  static List<ScheduleEvent> trigger(ScheduleName name, ScheduleState state, String trace) {
    return state.set() == null || state.runs().triggeredBy(trace).isPresent()
        ? List.of()
        : List.of(new ScheduleEvent.Triggered(name.manualRun(state.runs().triggered() + 1), trace));
  }

  /**
   * The next step: the ends of runs, or else the fate of the next due time.
   *
   * @param seen the present status of the active runs
   * @param restored the time of the last restore, up to which the journal may lack runs
   */
  static List<ScheduleEvent> step(
      ScheduleName name,
      ScheduleState state,
      Map<String, Launch> seen,
      Instant now,
      Instant restored) {
    List<ScheduleEvent> ends = new ArrayList<>();
    for (String run : state.runs().open()) {
      Launch launch = seen.getOrDefault(run, Launch.OPEN);
      if (launch.hasEnded()) {
        ends.add(
            new ScheduleEvent.RunEnded(
                run, launch.status() == Launch.Status.SUCCEEDED, launch.reason()));
      }
    }
    if (!ends.isEmpty() || state.set() == null || state.paused()) {
      return ends;
    }
    if (state.through().isAfter(now.plus(MAX_LATENESS))) {
      // A clock that was far ahead must not silence the schedule. Ids keep runs from repeating.
      return List.of(new ScheduleEvent.Rewound(now.minus(MAX_LATENESS)));
    }
    Instant due = state.rule().times().after(state.through());
    // A restore that was stamped by a clock far ahead must not silence the schedule either.
    if (!due.isAfter(restored) && !restored.isAfter(now)) {
      return List.of(
          new ScheduleEvent.RunsSkipped(
              name.run(due),
              restored,
              "it may have run after the backup, like any other up to the restore at %s; 'mycelium schedule trigger %s' adds a run"
                  .formatted(restored, name)));
    }
    // A run that does not answer may have ended, and is no reason to skip the next.
    boolean unsure =
        state.rule().overlap() == ScheduleRule.Overlap.SKIP
            && !state.active().stream().allMatch(run -> Launch.OPEN.equals(seen.get(run)));
    return due.isAfter(now) || unsure ? List.of() : due(name, state, due, now.minus(MAX_LATENESS));
  }

  private static List<ScheduleEvent> due(
      ScheduleName name, ScheduleState state, Instant due, Instant missedUpTo) {
    if (due.isAfter(missedUpTo)) {
      return List.of(runOrSkip(state, name.run(due), due));
    }
    // The last time stands for all: after a clock that was behind, only that one may be new.
    Instant last = state.rule().times().last(due, missedUpTo);
    if (state.rule().missed() == ScheduleRule.Missed.SKIP
        || !last.isAfter(Objects.requireNonNull(state.set()).through())) {
      return List.of(missed(name.run(due), last));
    }
    ScheduleEvent caughtUp = runOrSkip(state, name.run(last), last);
    return last.equals(due)
        ? List.of(caughtUp)
        : List.of(missed(name.run(due), last.minusSeconds(1)), caughtUp);
  }

  private static ScheduleEvent missed(String run, Instant upTo) {
    return new ScheduleEvent.RunsSkipped(
        run, upTo, "missed in an outage or a step of the clock, like any other up to " + upTo);
  }

  private static ScheduleEvent runOrSkip(ScheduleState state, String run, Instant due) {
    List<String> open = state.runs().open();
    if (!open.isEmpty() && state.rule().overlap() == ScheduleRule.Overlap.SKIP) {
      return new ScheduleEvent.RunsSkipped(
          run, due, "run %s had not ended".formatted(open.getFirst()));
    }
    return open.size() < MAX_OPEN_RUNS
        ? new ScheduleEvent.RunDue(run, due)
        : new ScheduleEvent.RunsSkipped(
            run, due, "%d runs were open, which is the limit".formatted(MAX_OPEN_RUNS));
  }
}
