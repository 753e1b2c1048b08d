package io.mycelium.actors.schedule;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.job.Submitter;
import org.apache.pekko.actor.typed.ActorRef;

/** The commands of {@link ScheduleActor}. Every command may be repeated. */
public sealed interface ScheduleCommand extends WireMessage {
  /** Sets the rule; an existing rule or owner is replaced only if {@code replace} is set. */
  record Add(ScheduleRule rule, boolean replace, Submitter by, ActorRef<ScheduleReply> replyTo)
      implements ScheduleCommand {}

  /** Pauses or resumes the schedule. */
  record Pause(boolean paused, Cause cause, ActorRef<ScheduleReply> replyTo)
      implements ScheduleCommand {}

  /** Adds one run for the cause's trace. */
  record Trigger(Cause cause, ActorRef<ScheduleReply> replyTo) implements ScheduleCommand {}

  /** Forgets the rule and the runs that have not started. */
  record Remove(Cause cause, ActorRef<ScheduleReply> replyTo) implements ScheduleCommand {}

  /** Asks for the state. */
  record Describe(ActorRef<ScheduleReply> replyTo) implements ScheduleCommand {}

  /** Starts the entity, if it was lost with its node. */
  record Wake() implements ScheduleCommand {}

  /** Stops the entity, not its runs. */
  record Stop() implements ScheduleCommand {}

  /** Sent by the entity to itself: time to look at the runs and the clock. */
  record Tick() implements ScheduleCommand {}
}
