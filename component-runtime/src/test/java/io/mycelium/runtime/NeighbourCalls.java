package io.mycelium.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Calls a neighbour before a component misbehaves, and continuously on another thread while it
 * does. {@code mycelium bench neighbour} measures the latency of such calls.
 */
public final class NeighbourCalls {
  private static final int CALLS_BEFORE = 10;
  private static final long PAUSE_MILLIS = 2;
  private static final Duration MAX_LAST_CALL = Duration.ofSeconds(70);

  private final Callable<String> call;
  private final List<String> failures = new ArrayList<>();

  /** The misconduct. */
  @FunctionalInterface
  public interface Misbehaving {
    /** Returns when it is over. */
    void run() throws Exception;
  }

  /** Takes a call that must answer {@code in}. */
  public NeighbourCalls(Callable<String> call) {
    this.call = call;
  }

  /** Runs the misconduct, and fails if any call before or during it fails. */
  public void succeedDuring(Misbehaving misbehaving) throws Exception {
    for (int i = 0; i < CALLS_BEFORE; i++) {
      callOnce();
    }
    assertThat(failures).as("failed calls before the misconduct").isEmpty();
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch over = new CountDownLatch(1);
    Thread caller =
        Thread.ofPlatform().daemon().name("neighbour").start(() -> callUntil(over, begun));
    begun.await();
    try {
      misbehaving.run();
    } finally {
      over.countDown();
    }
    assertThat(caller.join(MAX_LAST_CALL)).isTrue();
    assertThat(failures).as("failed calls during the misconduct").isEmpty();
  }

  private void callUntil(CountDownLatch over, CountDownLatch begun) {
    try {
      do {
        callOnce();
        begun.countDown();
      } while (!over.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      failures.add(e.toString());
    }
  }

  private void callOnce() {
    try {
      String answer = call.call();
      if (!answer.equals("in")) {
        failures.add(answer);
      }
    } catch (Exception e) {
      failures.add(e.toString());
    }
  }
}
