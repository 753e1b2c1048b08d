package io.mycelium.cli.demo;

import java.io.Serial;

/** A check of a step has failed; the message has the actual result. */
final class StepFailedException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  StepFailedException(String message) {
    super(message);
  }

  static void require(boolean holds, String message) {
    if (!holds) {
      throw new StepFailedException(message);
    }
  }
}
