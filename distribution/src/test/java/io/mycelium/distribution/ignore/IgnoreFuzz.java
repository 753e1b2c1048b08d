package io.mycelium.distribution.ignore;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A target for a fuzzer: the lines of an ignore file, of which the first is also a path. No line is
 * refused, and the line that a refusal proposes for the path matches it.
 */
public final class IgnoreFuzz {
  private IgnoreFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) {
    String text = new String(input, UTF_8);
    String path = text.lines().findFirst().orElse("");
    text.lines()
        .flatMap(line -> IgnorePattern.parse(line).stream())
        .forEach(pattern -> pattern.matches(path, true));
    if (!("/" + path + "/").contains("//")
        && IgnorePattern.parse("/" + IgnorePattern.quote(path))
            .filter(pattern -> pattern.matches(path, false))
            .isEmpty()) {
      throw new AssertionError("the proposed line misses its path");
    }
  }
}
