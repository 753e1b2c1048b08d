package io.mycelium.runtime;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The core's codes for a failed task, which travel beside the reason.
 *
 * <p>Other codes, such as a component's own, are a <em>mark</em> at the start of the reason, like
 * {@code [no-volume]}. A mark takes precedence. INVARIANT: events store the text of a code.
 */
public enum FailureCode {
  /** The operation has thrown, or no other code applies. */
  OPERATION_FAILED,
  /** The attempt ran longer than its task or its WebAssembly module may. */
  TIME_LIMIT,
  /** Too many attempts were lost. */
  ATTEMPTS_EXHAUSTED,
  /** No node can load the component. */
  LOAD_FAILED,
  /** The result is null or too large. */
  INVALID_RESULT,
  /** The component's process has ended. */
  PROCESS_ENDED,
  /** The attempt did not end when its component was unloaded. */
  UNLOADED,
  /** The slot unloads, or is full. */
  NOT_STARTED,
  /** The WebAssembly module has trapped. */
  TRAPPED,
  /** Only an archive has the task's outcome. */
  ARCHIVED;

  private static final Pattern MARK =
      Pattern.compile("\\[(?=[^]]{1,64}])([a-z][a-z0-9]*(?:-[a-z0-9]+)*)] ");

  /** The code as users see it, in lower case with hyphens. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The code of an exception that has ended or refused an attempt. */
  public static FailureCode of(Throwable failure) {
    if (failure instanceof PlainException plain) {
      return plain.code();
    }
    return failure instanceof SlotRefusedException refused ? refused.code() : OPERATION_FAILED;
  }

  /** A reason that starts with the mark of a code. */
  public static String marked(String code, String message) {
    return "[%s] %s".formatted(code, message);
  }

  /** Whether a text has the form of a code, which may be that of a later version. */
  public static boolean isWellFormed(String code) {
    return MARK.matcher(marked(code, "")).matches();
  }

  /** The code in the mark of a reason, if it has one. */
  public static Optional<String> markOf(String reason) {
    Matcher mark = MARK.matcher(reason);
    return mark.lookingAt() ? Optional.of(mark.group(1)) : Optional.empty();
  }
}
