package io.mycelium.fleet.api;

import java.io.Serial;

/** The fleet can't answer now; the message says why and what to do. */
public final class UnavailableException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  /** A failure whose message has the reason and the remedy. */
  public UnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}
