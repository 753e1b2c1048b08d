package io.mycelium.runtime.exec;

import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.TaskOutcome;

/** Ends an attempt with a failure code and a message for its submitter. */
final class AttemptException extends Exception {
  private static final long serialVersionUID = 1L;

  /** The message is the stored reason, from which a task's failure code is read. */
  AttemptException(String code, String message) {
    super(FailureText.cut("[%s] %s".formatted(code, message)));
  }

  static AttemptException notStarted(String message) {
    return new AttemptException("program-not-started", message);
  }

  TaskOutcome outcome() {
    return new TaskOutcome.Failed(String.valueOf(getMessage()));
  }
}
