package io.mycelium.runtime.lifecycle;

import java.nio.charset.StandardCharsets;

/**
 * Limits the text of a failure, which a component chooses, so that events and states stay small.
 */
public final class FailureText {
  /** The most bytes of a text, in UTF-8. */
  public static final int MAX_BYTES = 4_000;

  private static final int HEAD_BYTES = 3_000;
  private static final int TAIL_BYTES = 900;

  private FailureText() {}

  /** The text, without its middle if it is too long. */
  public static String limited(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return bytes.length <= MAX_BYTES
        ? text
        : "%s [%d bytes omitted] %s"
            .formatted(
                new String(bytes, 0, HEAD_BYTES, StandardCharsets.UTF_8),
                bytes.length - HEAD_BYTES - TAIL_BYTES,
                new String(bytes, bytes.length - TAIL_BYTES, TAIL_BYTES, StandardCharsets.UTF_8));
  }
}
