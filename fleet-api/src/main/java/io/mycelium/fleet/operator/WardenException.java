package io.mycelium.fleet.operator;

import java.io.Serial;

/** A start or an order that is refused; the message is for the operator. */
public final class WardenException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  /** A refusal whose message names the value and the remedy. */
  public WardenException(String message) {
    super(message);
  }

  /** A refusal with its cause. */
  public WardenException(String message, Throwable cause) {
    super(message, cause);
  }
}
