package io.mycelium.cli.output;

import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.util.function.Supplier;

/** The refusals that many commands share. */
public final class Refusals {
  private Refusals() {}

  /** The value; an illegal argument becomes a refusal. */
  public static <T> T ofIllegal(Supplier<T> value) {
    try {
      return value.get();
    } catch (IllegalArgumentException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Throws a refusal whose message has names of files, and so is escaped. */
  public static void refuse(String message) {
    throw new RefusedException(TerminalText.line(message));
  }

  /** The refusal "SUBJECT can't be DONE: REASON". */
  public static RefusedException cannotBe(String done, Object subject, IOException cause) {
    return new RefusedException(
        "%s can't be %s: %s".formatted(subject, done, RefusedException.reason(cause)), cause);
  }
}
