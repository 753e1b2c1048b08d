package io.mycelium.fleet.operator;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Shortens a list of findings in a user's input. */
public final class Repeats {
  private static final int MAX_LINES = 50;

  private Repeats() {}

  /**
   * A line for the first finding with each message, which counts the others.
   *
   * @param message a finding without its place
   * @param line a finding as it is shown
   */
  public static <T> List<String> once(
      Collection<T> findings, Function<T, String> message, Function<T, String> line) {
    Map<String, List<T>> groups =
        findings.stream()
            .collect(Collectors.groupingBy(message, LinkedHashMap::new, Collectors.toList()));
    List<String> lines = new ArrayList<>();
    int left = findings.size();
    for (List<T> same : groups.values()) {
      if (lines.size() == MAX_LINES) {
        lines.add("and %d more, which are shown once these are corrected".formatted(left));
        break;
      }
      lines.add(
          line.apply(same.getFirst())
              + (same.size() == 1 ? "" : " (and %d more like it)".formatted(same.size() - 1)));
      left -= same.size();
    }
    return lines;
  }
}
