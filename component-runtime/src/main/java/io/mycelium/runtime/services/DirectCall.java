package io.mycelium.runtime.services;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A call that runs on its caller's thread.
 *
 * <p>INVARIANT: the runtime interrupts that thread only through {@link #interrupt}, and no such
 * interrupt outlasts the call.
 */
public final class DirectCall {
  private final Thread caller = Thread.currentThread();
  private final long begunNanos = System.nanoTime();
  private boolean hasEnded;
  private @Nullable String whyInterrupted;

  /** Written so that no compiler drops the allocation. */
  volatile @Nullable Object lastMade;

  DirectCall() {}

  /**
   * Whether a stack is that of a caller in such a call, whose thread an unload must leave alone.
   */
  public static boolean isIn(StackTraceElement[] frames) {
    return Arrays.stream(frames)
        .anyMatch(at -> at.getClassName().equals(DirectCall.class.getName()));
  }

  long begunNanos() {
    return begunNanos;
  }

  ServiceAnswer run(LocalTarget target, ServiceCall call) {
    ServiceAnswer answer;
    String why;
    try {
      answer = target.callDirectly(call);
    } finally {
      why = end();
    }
    if (!(answer instanceof ServiceAnswer.Returned)) {
      dropLastException();
    }
    return why == null ? answer : new ServiceAnswer.Failed(why);
  }

  /** Asks the component to end the call, which then fails for this reason. */
  synchronized void interrupt(String why) {
    if (!hasEnded) {
      whyInterrupted = why;
      caller.interrupt();
    }
  }

  private synchronized @Nullable String end() {
    hasEnded = true;
    if (whyInterrupted != null) {
      var _ = Thread.interrupted();
    }
    return whyInterrupted;
  }

  /**
   * The JVM may keep a thread's last exception, and so the component's classes, until that thread
   * asks it for another object; {@code CarrierThreads} has the details. A compiler can't inline an
   * array of arrays whose size it does not know.
   */
  private void dropLastException() {
    lastMade = new byte[(int) (begunNanos & 1) + 1][1];
  }
}
