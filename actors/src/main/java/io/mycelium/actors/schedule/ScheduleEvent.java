package io.mycelium.actors.schedule;

import io.mycelium.actors.job.Submitter;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Openness;
import java.time.Instant;

/** The events of {@link ScheduleActor}. Due times up to {@code through} are dealt with. */
public sealed interface ScheduleEvent {
  /** The rule was added, or has replaced another. */
  @EventType(name = "schedule.rule-set", version = 2, baseVersion = 1, openness = Openness.OPENED)
  record RuleSet(ScheduleRule rule, Submitter by, Instant through) implements ScheduleEvent {}

  /** A run is due, and starts as soon as the rule for overlaps allows. */
  @EventType(name = "schedule.run-due")
  record RunDue(String run, Instant through) implements ScheduleEvent {}

  /** A run was asked for by the request with this trace. */
  @EventType(name = "schedule.triggered")
  record Triggered(String run, String trace) implements ScheduleEvent {}

  /** This run does not happen, nor any later one up to {@code through}. */
  @EventType(name = "schedule.runs-skipped")
  record RunsSkipped(String run, Instant through, String reason) implements ScheduleEvent {}

  /** A run's task or job has ended, or was refused. */
  @EventType(name = "schedule.run-ended")
  record RunEnded(String run, boolean succeeded, String reason) implements ScheduleEvent {}

  /** The clock has gone back, and the schedule follows it. */
  @EventType(name = "schedule.rewound")
  record Rewound(Instant through) implements ScheduleEvent {}

  /** No further run becomes due. */
  @EventType(name = "schedule.paused")
  record Paused() implements ScheduleEvent {}

  /** Runs become due again. */
  @EventType(name = "schedule.resumed")
  record Resumed(Instant through) implements ScheduleEvent {}

  /** The name is free. Runs that have started go on. */
  @EventType(name = "schedule.removed", openness = Openness.CLOSED)
  record Removed() implements ScheduleEvent {}
}
