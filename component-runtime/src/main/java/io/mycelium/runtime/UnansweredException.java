package io.mycelium.runtime;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The cause of a component's failed call when the fleet did not answer; a later one may work. */
public final class UnansweredException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Says which call it was, and why if that is known. */
  public UnansweredException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
