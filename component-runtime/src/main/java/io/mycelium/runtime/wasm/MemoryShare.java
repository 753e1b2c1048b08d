package io.mycelium.runtime.wasm;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The maximum pages of an attempt, reserved from its slot and its node before it begins, so that
 * modules are never promised more memory than the node has for them.
 *
 * @param slot the free pages of the slot
 * @param node the free pages of all slots
 * @param pages the pages of one attempt
 */
record MemoryShare(Semaphore slot, Semaphore node, int pages) {
  /** Waits until the pages are free; waiters are served in order of arrival. */
  void take() throws InterruptedException {
    slot.acquire(pages);
    boolean taken = false;
    try {
      node.acquire(pages);
      taken = true;
    } finally {
      if (!taken) {
        slot.release(pages);
      }
    }
  }

  /** Waits at most this long; returns whether the pages were reserved. */
  boolean take(Duration atMost) throws InterruptedException {
    long end = System.nanoTime() + atMost.toNanos();
    if (!slot.tryAcquire(pages, atMost.toNanos(), TimeUnit.NANOSECONDS)) {
      return false;
    }
    boolean taken = false;
    try {
      taken = node.tryAcquire(pages, Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
      return taken;
    } finally {
      if (!taken) {
        slot.release(pages);
      }
    }
  }

  void giveBack() {
    node.release(pages);
    slot.release(pages);
  }
}
