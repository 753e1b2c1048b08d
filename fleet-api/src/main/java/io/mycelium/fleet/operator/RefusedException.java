package io.mycelium.fleet.operator;

import java.io.IOException;
import java.io.Serial;

/** Ends a verb with exit code 1; the message is what the operator reads. */
public sealed class RefusedException extends RuntimeException permits UndecidedException {
  @Serial private static final long serialVersionUID = 1L;

  public RefusedException(String message) {
    super(message);
  }

  public RefusedException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Why a file or a node could not be used. */
  public static String reason(IOException e) {
    return OperatorWords.reason(e);
  }
}
