package io.mycelium.distribution.peer;

/**
 * The priority of a download. It decides the share of a serving node's rate under contention, and
 * which download yields its upload slot. The most urgent comes first.
 */
public enum RateClass {
  /** The download replaces a release that nodes must stop running. */
  URGENT(0.6),
  /** A task or user waits for the download. */
  NORMAL(0.3),
  /** Nothing waits for the download: repairs and copies made in advance. */
  BACKGROUND(0.1);

  private final double share;

  RateClass(double share) {
    this.share = share;
  }

  /** Whether a download of this class yields its upload slot to one of the other class. */
  boolean yieldsTo(RateClass other) {
    return compareTo(other) > 0;
  }

  /** The class's share of the rate while all classes are sending. */
  double share() {
    return share;
  }
}
