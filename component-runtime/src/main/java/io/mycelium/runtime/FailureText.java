package io.mycelium.runtime;

import io.mycelium.api.NotAvailableException;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.TaskFailedException;
import org.jspecify.annotations.Nullable;

/** Renders an exception of a component to text at once, trusting none of its methods. */
public final class FailureText {
  static final int MAX_LENGTH = 4000;

  private static final int MAX_FRAMES = 12;
  private static final int MAX_CAUSES = 4;

  private FailureText() {}

  /** One human-readable line with the failure and its cause. */
  public static String headline(Throwable failure) {
    String message = message(failure);
    if (failure instanceof PlainException && message != null) {
      return cut(message);
    }
    if (failure instanceof TaskFailedException coded) {
      return cut(FailureCode.marked(coded.code(), message == null ? "" : message));
    }
    String name = failure.getClass().getName();
    return cut(message == null || message.isBlank() ? name : name + ": " + message);
  }

  /** The headline, the first frames and the causes. */
  public static String full(Throwable failure) {
    StringBuilder text = new StringBuilder();
    @Nullable Throwable at = failure;
    for (int i = 0; i < MAX_CAUSES && at != null; i++) {
      text.append(i == 0 ? "" : "\ncaused by ").append(headline(at));
      appendFrames(text, at);
      at = cause(at);
    }
    return cut(text.toString());
  }

  /** Whether a failure or one of its causes is that a service or the fleet did not answer. */
  public static boolean isUnanswered(Throwable failure) {
    @Nullable Throwable at = failure;
    for (int i = 0; i <= MAX_CAUSES && at != null; i++) {
      if (at instanceof UnansweredException
          || (at instanceof NotAvailableException lack && lack.facility() == Facility.SERVICES)) {
        return true;
      }
      at = cause(at);
    }
    return false;
  }

  private static void appendFrames(StringBuilder text, Throwable failure) {
    try {
      StackTraceElement[] frames = failure.getStackTrace();
      for (int i = 0; i < Math.min(frames.length, MAX_FRAMES); i++) {
        text.append("\n  at ").append(frames[i]);
      }
    } catch (Throwable broken) {
      text.append("\n  (its stack trace can't be read)");
    }
  }

  private static @Nullable String message(Throwable failure) {
    try {
      return failure.getMessage();
    } catch (Throwable broken) {
      return "(its message can't be read)";
    }
  }

  private static @Nullable Throwable cause(Throwable failure) {
    try {
      return failure.getCause();
    } catch (Throwable broken) {
      return null;
    }
  }

  /** Cuts a text at the limit. */
  public static String cut(String text) {
    return cut(text, MAX_LENGTH);
  }

  /** Cuts a text, drops its colours, and replaces control characters but line ends and tabs. */
  public static String cut(String text, int maxLength) {
    String plain = TerminalEscapes.without(text);
    String kept = plain.length() <= maxLength ? plain : plain.substring(0, maxLength);
    return kept.replaceAll("[\\p{Cntrl}&&[^\n\t]]", " ");
  }
}
