package io.mycelium.distribution.cache;

import java.time.Duration;

/**
 * The bundles of one component that a node keeps even when it needs the space.
 *
 * @param minVersions how many versions stay, the newest first; 0 for none
 * @param minAge how long a bundle stays after it came
 * @param pin whether all of its bundles stay
 * @param maxBytes the component's byte budget; above it, its least recently used bundles are
 *     evicted first
 */
public record RetentionPolicy(int minVersions, Duration minAge, boolean pin, long maxBytes) {
  /** No limit of bytes. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  /** A policy that protects no bundle. */
  public static final RetentionPolicy DEFAULT =
      new RetentionPolicy(0, Duration.ZERO, false, UNLIMITED);

  /** Refuses invalid values. */
  public RetentionPolicy {
    if (minVersions < 0 || minAge.isNegative() || maxBytes < 1) {
      throw new IllegalArgumentException(
          "retain: min-versions=%d and min-age=%s must not be negative, max-bytes=%d must be above 0"
              .formatted(minVersions, minAge, maxBytes));
    }
  }

  /** A policy that keeps every bundle that this or the other policy keeps. */
  RetentionPolicy or(RetentionPolicy other) {
    return new RetentionPolicy(
        Math.max(minVersions, other.minVersions),
        minAge.compareTo(other.minAge) > 0 ? minAge : other.minAge,
        pin || other.pin,
        Math.max(maxBytes, other.maxBytes));
  }
}
