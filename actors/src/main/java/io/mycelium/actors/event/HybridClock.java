package io.mycelium.actors.event;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hybrid logical clock of a node. Every event takes its time from this clock, and every {@link
 * WireMessage} carries the latest reading to the receiver's clock. So an event is later than each
 * event that caused it, regardless of the nodes' wall clocks. Thread-safe.
 *
 * <p>INVARIANT: the clock keeps no reading more than {@link #MAX_AHEAD} ahead of the wall clock, so
 * that one wrong clock can't move the time of the whole fleet.
 */
public final class HybridClock implements InstantSource, Extension {
  /** How far another node's clock may be ahead and still be merged. */
  static final Duration MAX_AHEAD = Duration.ofMinutes(1);

  /** No correct clock counts this far in a millisecond, and incrementing it can't overflow. */
  private static final long MAX_COUNTER = 1L << 48;

  private static final Logger LOG = LoggerFactory.getLogger(HybridClock.class);
  private static final Id ID = new Id();

  private final InstantSource wall;
  private HybridTime last = HybridTime.ZERO;
  private long warnedAtMs;

  private static final class Id extends AbstractExtensionId<HybridClock> {
    @Override
    public HybridClock createExtension(ExtendedActorSystem system) {
      return new HybridClock(InstantSource.system());
    }
  }

  private HybridClock(InstantSource wall) {
    this.wall = wall;
  }

  /** The one clock of an actor system. */
  public static HybridClock of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** The clock itself if it is hybrid, or else a new hybrid clock over it. */
  static HybridClock over(InstantSource clock) {
    return clock instanceof HybridClock hybrid ? hybrid : new HybridClock(clock);
  }

  /** The wall time alone, for deadlines. */
  @Override
  public Instant instant() {
    return wall.instant();
  }

  /** The time of a new event: after the entity's previous one, and after all merged readings. */
  synchronized HybridTime next(HybridTime previous) {
    HybridTime known = last();
    HybridTime next = HybridTime.next(instant(), known.compareTo(previous) > 0 ? known : previous);
    if (isPlausible(next)) {
      last = next;
    }
    return next;
  }

  /** Merges a reading of another clock, unless it is too far ahead. */
  synchronized void merge(HybridTime remote) {
    if (isPlausible(remote)) {
      last = remote.compareTo(last()) > 0 ? remote : last;
    } else if (Math.abs(millis() - warnedAtMs) > MAX_AHEAD.toMillis()) {
      warnedAtMs = millis();
      LOG.warn(
          "ignoring the time {} of another node or a stored event, which is more than {} s ahead;"
              + " set the nodes' clocks, or the event log may show effects before their causes",
          remote.wall(),
          MAX_AHEAD.toSeconds());
    }
  }

  /** The latest reading that was given out or merged. */
  synchronized HybridTime last() {
    if (!isPlausible(last)) {
      // This node's own clock was far ahead and has been set back.
      last = HybridTime.ZERO;
    }
    return last;
  }

  private boolean isPlausible(HybridTime time) {
    return time.wallMs() - millis() <= MAX_AHEAD.toMillis() && time.counter() < MAX_COUNTER;
  }
}
