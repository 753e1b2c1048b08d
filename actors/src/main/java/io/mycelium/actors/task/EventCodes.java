package io.mycelium.actors.task;

import io.mycelium.actors.wording.ReleasedWording;
import org.jspecify.annotations.Nullable;

/** The fields {@code code} and {@code givenUp} of the events that end an attempt. */
final class EventCodes {
  private EventCodes() {}

  /**
   * Whether an event that ends a running attempt may have been stored while the attempt still ran.
   * An attempt that has asked for its own move hands over to its successor, and is left out.
   */
  static boolean givesUp(TaskEvent event) {
    return switch (event) {
      case TaskEvent.AttemptLost lost -> !lost.orderly() || is(lost.givenUp(), lost.reason());
      case TaskEvent.AttemptFailed failed -> is(failed.givenUp(), failed.reason());
      case TaskEvent.Failed end -> is(end.givenUp(), end.reason());
      case TaskEvent.Cancelled end -> is(end.givenUp(), end.reason());
      default -> false;
    };
  }

  private static boolean is(@Nullable Boolean givenUp, String reason) {
    return givenUp == null ? ReleasedWording.isGivenUp(reason) : givenUp;
  }
}
