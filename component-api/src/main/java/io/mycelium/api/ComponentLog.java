package io.mycelium.api;

/**
 * The node's log, under the name of the component and its version. A line is cut at {@value
 * #MAX_LINE_LENGTH} characters; control characters are replaced. Exceptions are rendered to text at
 * once, so that the log retains no object of the component.
 */
public interface ComponentLog {
  /** The longest line in characters. */
  int MAX_LINE_LENGTH = 4096;

  /** Logs a diagnostic message; this level is off by default. */
  void debug(String line);

  /** Logs an informational message for operators. */
  void info(String line);

  /** Logs a problem that an operator should look at. */
  void warn(String line);

  /** Logs a failure with its cause. */
  void error(String line, Throwable cause);
}
