package io.mycelium.machine.warden;

import io.mycelium.fleet.operator.WardenException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The one thread on which a warden decides. */
final class WardenLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WardenLoop.class);
  private static final Duration AFTER_ERROR = Duration.ofMillis(100);

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().name("warden").factory());
  private @Nullable Supplier<Duration> review;
  private @Nullable Future<?> nextReview;

  /** Runs this now, after each other action, and when the time that it has returned is over. */
  synchronized void review(Supplier<Duration> action) {
    review = action;
    reviewAfter(Duration.ZERO);
  }

  /** Ends the reviews. */
  synchronized void stopReviews() {
    review = null;
    reviewAfter(Duration.ZERO);
  }

  private synchronized void reviewAfter(Duration time) {
    if (nextReview != null) {
      nextReview.cancel(false);
    }
    Supplier<Duration> action = review;
    if (action != null) {
      nextReview = thread.schedule(() -> runReview(action), time.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void runReview(Supplier<Duration> action) {
    Duration pause = AFTER_ERROR;
    try {
      pause = action.get();
    } catch (RuntimeException e) {
      LOG.error("the warden continues after an error", e);
    }
    reviewAfter(pause);
  }

  private Runnable thenReview(Runnable action) {
    return () -> {
      try {
        action.run();
      } finally {
        reviewAfter(Duration.ZERO);
      }
    };
  }

  /** Queues an action without waiting for it. */
  void later(Runnable action) {
    try {
      thread.execute(() -> guarded(thenReview(action)));
    } catch (RejectedExecutionException e) {
      LOG.debug("the warden has ended", e);
    }
  }

  /** Runs an action, waits for it, and passes its refusal on. */
  void now(Runnable action) {
    try {
      thread.submit(thenReview(action)).get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof WardenException refused) {
        throw refused;
      }
      throw new WardenException("the command failed: " + e.getCause(), e);
    } catch (RejectedExecutionException e) {
      throw new WardenException("this warden is shutting down", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new WardenException("interrupted", e);
    }
  }

  // One failed action must not end the supervision of all nodes.
  private static void guarded(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      LOG.error("the warden continues after an error", e);
    }
  }

  /** Ends when all queued actions are done. */
  @Override
  public void close() {
    stopReviews();
    thread.close();
  }
}
