package io.mycelium.distribution.peer;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which rate class may send next, and when: a token bucket for the whole, and start-time
 * fair queueing (Goyal, Vin and Cheng, 1996) between the classes that want to send. A class's
 * unused share goes to the others. This has no clock and is used by one thread at a time.
 */
final class RateShares {
  /** The burst that may be sent after a pause, in seconds at the full rate. */
  private static final double BURST_SECONDS = 0.05;

  private final double bytesPerNano;
  private final Map<RateClass, Turn> turns = new EnumMap<>(RateClass.class);

  /** The queueing state of one class. */
  private static final class Turn {
    /** The number of waiting senders. */
    int waiting;

    /** How much the class has sent, divided by its share. */
    double served;
  }

  private double servedLast;
  private long freeAtNanos;

  RateShares(long bytesPerSecond, long nowNanos) {
    this.bytesPerNano = bytesPerSecond / 1e9;
    this.freeAtNanos = nowNanos;
  }

  void wants(RateClass rateClass) {
    Turn turn = turn(rateClass);
    if (turn.waiting++ == 0) {
      // A class that was idle gets no credit for that time.
      turn.served = Math.max(turn.served, servedLast);
    }
  }

  void wantsNoMore(RateClass rateClass) {
    turn(rateClass).waiting--;
  }

  private Turn turn(RateClass rateClass) {
    return turns.computeIfAbsent(rateClass, each -> new Turn());
  }

  /** The time until anything may be sent again. */
  long pauseNanos(long now) {
    return Math.max(0, freeAtNanos - now);
  }

  /** The class that sends next when the pause is over. */
  Optional<RateClass> next() {
    return turns.entrySet().stream()
        .filter(each -> each.getValue().waiting > 0)
        .min(Comparator.comparingDouble(each -> each.getValue().served))
        .map(Map.Entry::getKey);
  }

  void sends(RateClass rateClass, long bytes, long now) {
    long burst = (long) (BURST_SECONDS * 1e9);
    freeAtNanos = Math.max(freeAtNanos, now - burst) + (long) (bytes / bytesPerNano);
    Turn turn = turn(rateClass);
    servedLast = turn.served;
    turn.served += bytes / rateClass.share();
  }
}
