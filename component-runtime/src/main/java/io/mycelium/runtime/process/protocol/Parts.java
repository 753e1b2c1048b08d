package io.mycelium.runtime.process.protocol;

import io.mycelium.runtime.TaskOutcome;
import java.time.Duration;

/** The values that frames of both directions are made of. */
final class Parts {
  /** The most bytes of a human-readable text. */
  static final int MAX_TEXT_BYTES = 16 * 1024;

  private static final int MAX_RESULT_BYTES = io.mycelium.api.TaskContext.MAX_RESULT_BYTES;

  private Parts() {}

  static void outcome(FrameWriter out, TaskOutcome outcome) {
    switch (outcome) {
      case TaskOutcome.Succeeded(byte[] result) -> out.small(0).bytes(result);
      case TaskOutcome.Failed(String reason) -> out.small(1).text(reason);
      case TaskOutcome.Cancelled() -> out.small(2);
    }
  }

  static TaskOutcome outcome(FrameReader in) {
    int kind = in.small();
    return switch (kind) {
      case 0 -> new TaskOutcome.Succeeded(in.bytes(MAX_RESULT_BYTES));
      case 1 -> new TaskOutcome.Failed(in.cleanText(MAX_TEXT_BYTES));
      case 2 -> new TaskOutcome.Cancelled();
      default -> throw new IllegalArgumentException("an outcome is of kind " + kind);
    };
  }

  static void time(FrameWriter out, Duration time) {
    out.number(time.toNanos());
  }

  static Duration time(FrameReader in) {
    return Duration.ofNanos(in.number());
  }
}
