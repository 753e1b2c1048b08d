package io.mycelium.api;

import java.util.regex.Pattern;

/**
 * Fails a task with a stable code that callers can act on, and a message for people. The code
 * counts only if {@link Component#run} throws this exception itself, not as the cause of another.
 * Since API 0.1.1.
 */
public class TaskFailedException extends RuntimeException {
  /** The longest code in characters. */
  public static final int MAX_CODE_LENGTH = 64;

  private static final long serialVersionUID = 1L;
  private static final Pattern CODE = Pattern.compile("[a-z][a-z0-9]*(-[a-z0-9]+)*");

  /** The code. */
  private final String code;

  /**
   * Creates the exception.
   *
   * @param code words of a-z and 0-9, joined by hyphens, that start with a letter: {@code
   *     no-such-volume}
   * @throws IllegalArgumentException if the code has another form or is too long
   */
  public TaskFailedException(String code, String message) {
    super(message);
    this.code = checked(code);
  }

  /** Creates the exception with a cause, which is shown in the task's detail only. */
  public TaskFailedException(String code, String message, Throwable cause) {
    super(message, cause);
    this.code = checked(code);
  }

  /** The code of the failure. */
  public final String code() {
    return code;
  }

  private static String checked(String code) {
    if (code.length() > MAX_CODE_LENGTH || !CODE.matcher(code).matches()) {
      throw new IllegalArgumentException(
          "failure code '%s' must be lower-case words joined by hyphens, at most %d characters"
              .formatted(code, MAX_CODE_LENGTH));
    }
    return code;
  }
}
