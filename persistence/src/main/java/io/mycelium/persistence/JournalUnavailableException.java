package io.mycelium.persistence;

/** A journal operation failed or timed out. It may still have taken effect, so read again. */
public final class JournalUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private boolean needsWarden;

  /** The message names the operation and the limit that was reached. */
  public JournalUnavailableException(String message) {
    super(message);
  }

  /** The message names the operation and the failure. */
  public JournalUnavailableException(String message, Throwable cause) {
    super(message, cause);
  }

  /** The server that the warden runs can't be reached, and has given no reason. */
  public static JournalUnavailableException withoutWarden(String message, Throwable cause) {
    JournalUnavailableException failure = new JournalUnavailableException(message, cause);
    failure.needsWarden = true;
    return failure;
  }

  /** Whether it may help to start the warden again. */
  public boolean needsWarden() {
    return needsWarden;
  }
}
