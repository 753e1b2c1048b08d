package io.mycelium.fleet.operator;

import java.io.Serial;

/** Ends a verb with exit code 1 though the fleet may have done, or may yet do, what it was told. */
public final class UndecidedException extends RefusedException {
  @Serial private static final long serialVersionUID = 1L;

  public UndecidedException(String message) {
    super(message);
  }

  public UndecidedException(String message, Throwable cause) {
    super(message, cause);
  }
}
