package io.mycelium.node.kubernetes;

import java.io.Serial;

/** Why Kubernetes can't be used now. Operators read the message, so it holds no secret. */
final class KubernetesException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  private static final int MAX_QUOTED_CHARS = 300;

  KubernetesException(String message) {
    super(message);
  }

  /** Text of another program, as one short line. */
  static String quoted(String text) {
    String line = text.replaceAll("\\p{Cntrl}+", " ").strip();
    return line.length() > MAX_QUOTED_CHARS ? line.substring(0, MAX_QUOTED_CHARS) + "…" : line;
  }
}
