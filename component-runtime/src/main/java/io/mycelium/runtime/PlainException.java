package io.mycelium.runtime;

/** A failure of which the text is all that there is to say: no class and no frame tells more. */
public final class PlainException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final FailureCode code;

  /** Says what went wrong. */
  public PlainException(String message) {
    this(FailureCode.OPERATION_FAILED, message);
  }

  /** The same, with the code of the task that it ends. */
  public PlainException(FailureCode code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  FailureCode code() {
    return code;
  }
}
