package io.mycelium.fleet.operator;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;

/** Suggests corrections for a misspelt name. */
public final class Spelling {
  private Spelling() {}

  /** Lists the known names, and suggests the nearest if one is near. */
  public static String advice(String typed, Collection<String> known) {
    return "there are "
        + String.join(", ", known)
        + nearest(typed, known).map(". Did you mean '%s'?"::formatted).orElse("");
  }

  /** The nearest of the known names, if one is near. */
  public static Optional<String> nearest(String typed, Collection<String> known) {
    return known.stream()
        .min(Comparator.comparingInt(name -> distance(typed, name)))
        .filter(name -> distance(typed, name) <= name.length() / 2);
  }

  /** The least number of characters to insert, delete, replace, or swap with a neighbour. */
  private static int distance(String from, String to) {
    int[] row = IntStream.rangeClosed(0, to.length()).toArray();
    int[] above = row;
    for (int i = 0; i < from.length(); i++) {
      int[] twoAbove = above;
      above = row.clone();
      row[0] = i + 1;
      for (int j = 0; j < to.length(); j++) {
        int replaced = above[j] + (from.charAt(i) == to.charAt(j) ? 0 : 1);
        row[j + 1] = Math.min(replaced, 1 + Math.min(row[j], above[j + 1]));
        if (i > 0
            && j > 0
            && from.charAt(i) == to.charAt(j - 1)
            && from.charAt(i - 1) == to.charAt(j)) {
          row[j + 1] = Math.min(row[j + 1], twoAbove[j - 1] + 1);
        }
      }
    }
    return row[to.length()];
  }
}
