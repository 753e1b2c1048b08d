package io.mycelium.cli.startup;

/** A benchmark run has failed, and has no figures. */
public final class RunFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** A failure with this reason. */
  public RunFailedException(String message) {
    super(message);
  }

  /** A failure with this reason and cause. */
  public RunFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
