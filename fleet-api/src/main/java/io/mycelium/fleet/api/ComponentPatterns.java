package io.mycelium.fleet.api;

import java.util.List;
import java.util.stream.Stream;

/** Patterns of component names: a whole name, or its beginning and a star. */
public final class ComponentPatterns {
  private static final int MAX_PATTERNS = 16;

  private ComponentPatterns() {}

  /** Reads patterns that are separated by commas. */
  public static List<String> parse(String text) {
    List<String> patterns = Stream.of(text.split(",", -1)).map(String::strip).distinct().toList();
    if (patterns.size() > MAX_PATTERNS
        || !patterns.stream().allMatch(each -> each.matches("[a-z][a-z0-9.-]{0,127}\\*?"))) {
      throw new IllegalArgumentException(
          "components is '%s'; give 1 to %d names, or beginnings with a star such as 'acme.*', separated by commas"
              .formatted(text, MAX_PATTERNS));
    }
    return patterns;
  }

  /** Whether one of the patterns has the component; no patterns allow all. */
  public static boolean allow(List<String> patterns, String component) {
    return patterns.isEmpty()
        || patterns.stream()
            .anyMatch(
                each ->
                    each.endsWith("*")
                        ? component.startsWith(each.substring(0, each.length() - 1))
                        : each.equals(component));
  }
}
