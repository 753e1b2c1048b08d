package io.mycelium.actors.version;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.version.Evidence;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A node's observation of a version. The node has signed it, unless it was stored before nodes
 * signed.
 *
 * @param fleet the fleet of the node; empty if it is not known
 * @param evidence the versions and the result
 * @param api the component API of the node
 * @param moment the time and number of the observation
 * @param task the task of the attempt; null for none
 * @param attempt the attempt's number; 0 for none
 * @param detail a human-readable explanation
 */
public record VersionObservation(
    String fleet,
    Evidence evidence,
    Version api,
    Moment moment,
    @Nullable TaskId task,
    long attempt,
    String detail) {
  /** The longest detail, in characters. */
  public static final int MAX_DETAIL = 512;

  /**
   * The time and number of an observation. A node's moments only grow, also across restarts.
   *
   * @param incarnation the node's incarnation
   * @param counter the observation's number within that incarnation
   * @param atEpochMs by the clock of the node; for judging age, never for order
   */
  public record Moment(long incarnation, long counter, long atEpochMs)
      implements Comparable<Moment> {
    private static final Comparator<Moment> ORDER =
        Comparator.comparingLong(Moment::incarnation).thenComparingLong(Moment::counter);

    /** The moment of an observation that was stored without one. */
    public static final Moment UNKNOWN = new Moment(0, 0, 0);

    /** Refuses impossible values. */
    public Moment {
      if (incarnation < 0 || counter < 0 || atEpochMs < 0) {
        throw new IllegalArgumentException(
            "moment %d/%d at %d ms is not possible".formatted(incarnation, counter, atEpochMs));
      }
    }

    /** By incarnation and counter alone; the clock of a node may be set back. */
    @Override
    public int compareTo(Moment other) {
      return ORDER.compare(this, other);
    }
  }

  /** Refuses values that no node would send. */
  public VersionObservation {
    if (attempt < 0 || detail.length() > MAX_DETAIL) {
      throw new IllegalArgumentException(
          "an observation has attempt %d and %d characters of detail, allowed are %d"
              .formatted(attempt, detail.length(), MAX_DETAIL));
    }
  }

  /** The observing node. */
  public NodeId node() {
    return evidence.node();
  }
}
