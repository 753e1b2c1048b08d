package io.mycelium.distribution.reputation;

import java.time.Duration;
import java.time.Instant;

/**
 * A node's own observations of a peer.
 *
 * @param integrity whether its bytes were those that the manifest states
 * @param service whether it delivered what it had offered
 * @param at the time up to which both have been decayed
 * @param quarantinedUntil the end of the peer's quarantine
 */
record PeerRecord(Evidence integrity, Evidence service, Instant at, Instant quarantinedUntil) {
  static final PeerRecord UNKNOWN =
      new PeerRecord(Evidence.NONE, Evidence.NONE, Instant.EPOCH, Instant.EPOCH);

  static final Duration INTEGRITY_HALF_LIFE = Duration.ofDays(30);
  static final Duration SERVICE_HALF_LIFE = Duration.ofHours(6);

  /** The weight of one wrong chunk, in MiB of valid bytes. */
  static final double LIE_WEIGHT = 50;

  static final Duration FIRST_QUARANTINE = Duration.ofMinutes(10);
  static final Duration LONGEST_QUARANTINE = Duration.ofHours(24);

  /**
   * The factor by which each further wrong chunk lengthens the quarantine, until it has decayed.
   */
  private static final double QUARANTINE_GROWTH = 4;

  /** The record with its evidence decayed up to now. */
  PeerRecord asOf(Instant now) {
    Duration elapsed = Duration.between(at, now);
    return new PeerRecord(
        integrity.after(elapsed, INTEGRITY_HALF_LIFE),
        service.after(elapsed, SERVICE_HALF_LIFE),
        elapsed.isNegative() ? at : now,
        quarantinedUntil);
  }

  /** Records that the peer delivered valid bytes. */
  PeerRecord delivered(double credit, Instant now) {
    PeerRecord known = asOf(now);
    return new PeerRecord(
        known.integrity.plus(credit, 0), known.service.plus(credit, 0), known.at, quarantinedUntil);
  }

  /** Records that the peer did not deliver what it had offered. */
  PeerRecord failed(Instant now) {
    PeerRecord known = asOf(now);
    return new PeerRecord(known.integrity, known.service.plus(0, 1), known.at, quarantinedUntil);
  }

  /**
   * Records that the peer sent a wrong chunk. Several at once count as one: a quarantined peer gets
   * no requests, so chunks that arrive then were requested earlier.
   */
  PeerRecord lied(Instant now) {
    PeerRecord known = asOf(now);
    if (isQuarantined(now)) {
      return known;
    }
    long before = Math.round(known.integrity.bad() / LIE_WEIGHT);
    double minutes = FIRST_QUARANTINE.toMinutes() * Math.pow(QUARANTINE_GROWTH, (double) before);
    Duration quarantine =
        Duration.ofMinutes((long) Math.min((double) LONGEST_QUARANTINE.toMinutes(), minutes));
    return new PeerRecord(
        known.integrity.plus(0, LIE_WEIGHT), known.service, known.at, now.plus(quarantine));
  }

  /** A clock that was set back must not extend a quarantine beyond the longest possible one. */
  boolean isQuarantined(Instant now) {
    return now.isBefore(quarantinedUntil)
        && !quarantinedUntil.isAfter(now.plus(LONGEST_QUARANTINE));
  }
}
