package io.mycelium.kit;

import java.io.Serial;

/** A problem that the component's author must fix before the bundle can be built. */
final class KitException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  KitException(String message) {
    super(message);
  }

  KitException(String message, Throwable cause) {
    super(message, cause);
  }
}
