package io.mycelium.fleet.operator;

import java.io.IOException;
import java.io.Serial;

/**
 * A request or command was not carried out. The message is for the user; a command exits with 1.
 */
public sealed class RefusedException extends RuntimeException permits UndecidedException {
  @Serial private static final long serialVersionUID = 1L;

  private final String code;

  public RefusedException(String message) {
    this(message, "");
  }

  /** A node has answered with this error code. */
  public RefusedException(String message, String code) {
    super(message);
    this.code = code;
  }

  public RefusedException(String message, Throwable cause) {
    super(message, cause);
    this.code = cause instanceof RefusedException refusal ? refusal.code : "";
  }

  /** The code of the API's error, such as {@code not-found}; empty if no node has sent one. */
  public String code() {
    return code;
  }

  /** Why a file or a node could not be used. */
  public static String reason(IOException e) {
    return OperatorWords.reason(e);
  }
}
