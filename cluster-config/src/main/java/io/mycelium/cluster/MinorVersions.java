package io.mycelium.cluster;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compares versions of the program. Needs no jar of the cluster, which a worker's archive lacks.
 */
public final class MinorVersions {
  private static final Pattern VERSION =
      Pattern.compile("([0-9]{1,6})\\.([0-9]{1,6})\\.[\\w.+-]{1,40}");

  private MinorVersions() {}

  /** Whether two versions may run in one fleet. */
  public static boolean areNeighbours(String one, String other) {
    Matcher first = VERSION.matcher(one);
    Matcher second = VERSION.matcher(other);
    return first.matches()
        && second.matches()
        && first.group(1).equals(second.group(1))
        && Math.abs(Integer.parseInt(first.group(2)) - Integer.parseInt(second.group(2))) <= 1;
  }
}
