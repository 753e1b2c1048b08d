package io.mycelium.runtime;

/** A failure whose message says everything, so that its class and stack trace are not shown. */
public final class PlainException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final FailureCode code;

  /** Creates the exception. */
  public PlainException(String message) {
    this(FailureCode.OPERATION_FAILED, message);
  }

  /** Creates the exception with the failure code of the task that it ends. */
  public PlainException(FailureCode code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  FailureCode code() {
    return code;
  }
}
