package io.mycelium.runtime.process.host;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes of values that a node holds for one child in one direction. */
final class HeldBytes {
  /** The most bytes that are held. */
  static final long MAX_HELD_BYTES = 32L << 20;

  private final AtomicLong held = new AtomicLong();

  /** Adds this many bytes; false if they would exceed the limit. */
  boolean take(int bytes) {
    if (held.addAndGet(bytes) <= MAX_HELD_BYTES) {
      return true;
    }
    give(bytes);
    return false;
  }

  void give(int bytes) {
    var _ = held.addAndGet(-bytes);
  }
}
