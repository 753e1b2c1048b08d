package io.mycelium.machine.lease;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/**
 * Holds back the writes of a node whose lease is in doubt. A node that resumes after a long pause
 * may have been removed, and the successors of its entities would not see what it stores.
 */
public final class WriteFence {
  private final BooleanSupplier leaseIsCurrent;
  private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();

  /** A fence that is open while a majority has recently answered this node. */
  public WriteFence(BooleanSupplier leaseIsCurrent) {
    this.leaseIsCurrent = leaseIsCurrent;
  }

  /** Starts the write now, or keeps it for {@link #release}. */
  public void pass(Runnable write) {
    if (leaseIsCurrent.getAsBoolean()) {
      write.run();
    } else {
      held.add(write);
    }
  }

  /** Starts the held writes if the lease is current again; to be called periodically. */
  public void release() {
    Runnable write;
    while (leaseIsCurrent.getAsBoolean() && (write = held.poll()) != null) {
      write.run();
    }
  }
}
