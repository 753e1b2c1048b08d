package io.mycelium.actors.schedule;

import io.mycelium.actors.event.WireMessage;

/** The replies of {@link ScheduleActor}. */
public sealed interface ScheduleReply extends WireMessage {
  /** There is no schedule of this name, or no longer. */
  record Unknown() implements ScheduleReply {}

  /** The request contradicts the schedule's state, and nothing has changed. */
  record Refused(String text) implements ScheduleReply {}

  /** The schedule's state; {@code delay} says why a run can't be submitted, or is empty. */
  record Description(ScheduleState state, String delay) implements ScheduleReply {}
}
