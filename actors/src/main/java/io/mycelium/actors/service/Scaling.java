package io.mycelium.actors.service;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The number of replicas of a service.
 *
 * @param connections the open connections for each replica, above which another one starts
 * @param idle how long fewer replicas must have sufficed before the others stop
 */
public record Scaling(int min, int max, int connections, Duration idle) {
  /** The most replicas of a service. */
  public static final int MAX_REPLICAS = 100;

  private static final Duration MAX_IDLE = Duration.ofDays(30);
  private static final Pattern RANGE = Pattern.compile("([0-9]{1,9})(?:\\.\\.([0-9]{1,9}))?");

  /** Refuses values beyond the limits. */
  public Scaling {
    if (min < 0 || max < Math.max(min, 1) || max > MAX_REPLICAS) {
      throw wrongReplicas(text(min, max));
    }
    if (connections < 1) {
      throw new IllegalArgumentException(
          "connections is %d; give at least 1".formatted(connections));
    }
    if (idle.toSeconds() < 1 || idle.compareTo(MAX_IDLE) > 0) {
      throw new IllegalArgumentException(
          "idle is %d ms; give 1s to 30d".formatted(idle.toMillis()));
    }
  }

  /** Reads replicas of the form {@code N} or {@code MIN..MAX}. */
  public static Scaling parse(String replicas, int connections, Duration idle) {
    Matcher range = RANGE.matcher(replicas.strip());
    if (!range.matches()) {
      throw wrongReplicas(replicas);
    }
    int min = Integer.parseInt(range.group(1));
    return new Scaling(
        min, range.group(2) == null ? min : Integer.parseInt(range.group(2)), connections, idle);
  }

  /** The replicas as {@link #parse} reads them. */
  public String replicas() {
    return text(min, max);
  }

  /** The replicas that this many connections need. */
  int needed(long open) {
    return within(Math.ceilDiv(open, connections));
  }

  int within(long replicas) {
    return Math.clamp(replicas, min, max);
  }

  private static String text(int min, int max) {
    return min == max ? Integer.toString(min) : min + ".." + max;
  }

  private static IllegalArgumentException wrongReplicas(String text) {
    return new IllegalArgumentException(
        "replicas is '%.40s'; give a number from 1 to %d, or a range within 0..%d such as 0..3"
            .formatted(text, MAX_REPLICAS, MAX_REPLICAS));
  }
}
