package io.mycelium.distribution.release;

/** The signed bytes of a statement are not on this machine, and can't be fetched now. */
public final class MissingStatementException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Names the statement and the reason. */
  public MissingStatementException(long index, String why) {
    super(
        "statement %d of the release log is not on this disk, and can't be fetched now: %s"
            .formatted(index, why));
  }
}
