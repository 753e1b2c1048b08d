package io.mycelium.cli.startup;

/** A bench could not measure; there are no figures. */
public final class RunFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Says why. */
  public RunFailedException(String message) {
    super(message);
  }

  /** Says why. */
  public RunFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
