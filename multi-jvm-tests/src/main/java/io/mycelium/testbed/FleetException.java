package io.mycelium.testbed;

/** Thrown when the fleet or the machine that runs it does not do what the test needs. */
public final class FleetException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public FleetException(String message) {
    super(message);
  }

  /** Creates the exception with a message and a cause. */
  public FleetException(String message, Throwable cause) {
    super(message, cause);
  }
}
