package io.mycelium.actors.schedule;

import io.mycelium.actors.job.Submitter;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Folding;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@link ScheduleActor}.
 *
 * @param set the rule and its owner; null before it is added and after it is removed
 * @param through the due times up to this one are dealt with
 */
@EventType(name = "schedule.state", version = 2, baseVersion = 1)
public record ScheduleState(
    ScheduleEvent.@Nullable RuleSet set, boolean paused, Instant through, ScheduleRuns runs)
    implements Folding<ScheduleEvent, ScheduleState> {
  /** Before the first event. */
  public static final ScheduleState EMPTY =
      new ScheduleState(null, false, Instant.EPOCH, ScheduleRuns.NONE);

  @Override
  public ScheduleState after(ScheduleEvent event) {
    return switch (event) {
      case ScheduleEvent.RuleSet next -> new ScheduleState(next, paused, next.through(), runs);
      case ScheduleEvent.RunDue(var run, var time) -> with(time, runs.opened(run));
      case ScheduleEvent.Triggered trigger -> with(through, runs.opened(trigger));
      case ScheduleEvent.RunsSkipped(var run, var time, var reason) ->
          with(time, runs.noted(new ScheduleRuns.Past(run, "skipped", reason)));
      case ScheduleEvent.RunEnded(var run, boolean succeeded, var reason) ->
          with(
              through,
              runs.closed(new ScheduleRuns.Past(run, succeeded ? "succeeded" : "failed", reason)));
      case ScheduleEvent.Rewound(var time) -> with(time, runs);
      case ScheduleEvent.Paused() -> new ScheduleState(set, true, through, runs);
      case ScheduleEvent.Resumed(var time) -> new ScheduleState(set, false, time, runs);
      case ScheduleEvent.Removed() -> new ScheduleState(null, false, through, runs.cleared());
    };
  }

  /** The rule of a schedule that exists. */
  public ScheduleRule rule() {
    return Objects.requireNonNull(set).rule();
  }

  /** The principal of the runs of a schedule that exists. */
  public Submitter owner() {
    return Objects.requireNonNull(set).by();
  }

  /** The open runs that need not wait for another. */
  public List<String> active() {
    return runs.open().isEmpty() || rule().overlap() == ScheduleRule.Overlap.ALLOW
        ? runs.open()
        : List.of(runs.open().getFirst());
  }

  private ScheduleState with(Instant time, ScheduleRuns next) {
    return new ScheduleState(set, paused, time, next);
  }
}
