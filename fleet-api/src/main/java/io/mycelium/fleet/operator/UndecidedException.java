package io.mycelium.fleet.operator;

import java.io.Serial;

/** A request has no answer, and may have taken effect or may still take it. */
public final class UndecidedException extends RefusedException {
  @Serial private static final long serialVersionUID = 1L;

  public UndecidedException(String message) {
    super(message);
  }

  /** A node has answered with this error code. */
  public UndecidedException(String message, String code) {
    super(message, code);
  }

  public UndecidedException(String message, Throwable cause) {
    super(message, cause);
  }
}
