package io.mycelium.pipelines;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists and compares names. */
final class Names {
  private static final int MAX_LISTED = 12;

  private Names() {}

  /** Lists the known names, and suggests the one that shares the most letters in their order. */
  static String advice(String typed, Collection<String> known) {
    return "there are "
        + some(known, MAX_LISTED)
        + nearest(typed, known, 0.6).map(". Did you mean '%s'?"::formatted).orElse("");
  }

  /** The known name that is most like this one, if they have this share of letters in common. */
  static Optional<String> nearest(String typed, Collection<String> known, double share) {
    return known.stream()
        .max(Comparator.comparingDouble(name -> likeness(typed, name)))
        .filter(name -> likeness(typed, name) >= share);
  }

  /** The first names, and the number of the others. */
  static String some(Collection<String> names, int most) {
    return names.stream().limit(most).collect(Collectors.joining(", "))
        + (names.size() > most ? " and %d more".formatted(names.size() - most) : "");
  }

  /** A name, and then its folders, the longest first. */
  static Stream<String> withFolders(String name) {
    return Stream.iterate(
        name,
        part -> !part.isEmpty(),
        part -> part.substring(0, Math.max(0, part.lastIndexOf('/'))));
  }

  /** The share of both names that their longest common subsequence covers. */
  private static double likeness(String one, String other) {
    int[] common = new int[other.length() + 1];
    for (int i = 0; i < one.length(); i++) {
      int[] before = common.clone();
      for (int j = 0; j < other.length(); j++) {
        common[j + 1] =
            one.charAt(i) == other.charAt(j) ? before[j] + 1 : Math.max(before[j + 1], common[j]);
      }
    }
    return 2.0 * common[other.length()] / (one.length() + other.length());
  }
}
