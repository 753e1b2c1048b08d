package io.mycelium.cli.output;

import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.util.Optional;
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

  /** Throws the refusal, if there is one. It may have names of files, and so is escaped. */
  public static void ifAny(Optional<String> refusal) {
    if (refusal.isPresent()) {
      throw new RefusedException(TerminalText.line(refusal.get()));
    }
  }

  /** The refusal "SUBJECT can't be DONE: REASON". */
  public static RefusedException cannotBe(String done, Object subject, IOException cause) {
    return new RefusedException(
        "%s can't be %s: %s".formatted(subject, done, RefusedException.reason(cause)), cause);
  }
}
