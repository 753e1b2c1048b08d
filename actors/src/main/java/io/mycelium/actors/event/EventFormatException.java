package io.mycelium.actors.event;

/** Stored bytes that this program cannot read, or an event that it cannot store. */
public final class EventFormatException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. */
  public EventFormatException(String message) {
    super(message);
  }

  /** Creates the exception with its cause. */
  public EventFormatException(String message, Throwable cause) {
    super(message, cause);
  }
}
