package io.mycelium.runtime.health;

import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.extension.HealthCheck;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An attempt with a port, which fails if it does not become or stay healthy. */
public final class CheckedAttempt implements RunningTask {
  /** The failed checks in a row that end a healthy attempt. */
  static final int MAX_FAILURES = 3;

  /** A young attempt is checked often, because a connection may be waiting for it. */
  private static final long MIN_PAUSE_MS = 10;

  private static final long MAX_PAUSE_MS = 500;

  /** An unhealthy attempt that ignores its cancellation has failed after this time. */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  private final HealthProbe probe;
  private final RunningTask running;
  private final CompletableFuture<AttemptResult> result = new CompletableFuture<>();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private volatile @Nullable TaskOutcome unhealthy;
  private AttemptUpdate.@Nullable Checked reported;

  private CheckedAttempt(HealthProbe probe, RunningTask running) {
    this.probe = probe;
    this.running = running;
  }

  /**
   * Starts an attempt in a slot, and returns at once. It gets a port unless it has one. Its
   * listener is told each change of its health.
   *
   * @throws RejectedExecutionException if the slot refuses the attempt, or no port is free
   */
  public static RunningTask start(
      Function<AttemptSpec, RunningTask> slot, AttemptSpec spec, HealthCheck check) {
    AttemptSpec attempt =
        spec.on(
            spec.resumes()
                ? Objects.requireNonNull(spec.adoptable()).port()
                : AttemptPorts.take(spec.task(), spec.port()));
    CheckedAttempt checked;
    try {
      checked = new CheckedAttempt(new HealthProbe(check, attempt, slot), slot.apply(attempt));
    } catch (RuntimeException e) {
      releasePort(attempt);
      throw e;
    }
    if (!attempt.resumes()) {
      attempt.listener().tell(new AttemptUpdate.Checked(0, false, "it has not started"));
    }
    var _ = checked.running.result().thenAccept(checked::ended);
    Thread.ofVirtual().name("health-check").start(checked::watch);
    return checked;
  }

  private static void releasePort(AttemptSpec attempt) {
    if (!attempt.resumes()) {
      AttemptPorts.release(attempt.port());
    }
  }

  private void ended(AttemptResult how) {
    stopping.countDown();
    releasePort(probe.attempt());
    result.complete(how.with(Objects.requireNonNullElse(unhealthy, how.outcome())));
  }

  private void watch() {
    try {
      if (awaitStart() && awaitHealth()) {
        awaitFailures();
      }
    } catch (InterruptedException | RuntimeException e) {
      fail("the node could not check it: " + e);
    }
  }

  private boolean awaitStart() throws InterruptedException {
    for (int round = 0; !running.hasStarted(); round++) {
      if (!pause(growing(round))) {
        return false;
      }
    }
    return true;
  }

  private boolean awaitHealth() throws InterruptedException {
    Deadline end = Deadline.after(probe.check().startTimeout());
    report("its first check has not ended");
    for (int round = 0; pause(growing(round)); round++) {
      String problem = problemOr("the slot has no room for the check");
      if (!problem.isEmpty() && wasPaused()) {
        end = Deadline.after(probe.check().startTimeout());
        continue;
      }
      report(problem);
      if (problem.isEmpty()) {
        return true;
      }
      if (end.isOver()) {
        fail(
            "not healthy within its start-timeout of %s: %s"
                .formatted(probe.check().startTimeout(), problem));
      }
    }
    return false;
  }

  private void awaitFailures() throws InterruptedException {
    int failures = 0;
    while (pause(probe.check().interval())) {
      String problem = problemOr("");
      if (problem.isEmpty()) {
        failures = 0;
      } else if (!wasPaused()) {
        failures++;
      }
      if (failures == MAX_FAILURES) {
        fail("%d health checks in a row have failed: %s".formatted(failures, problem));
      }
    }
  }

  /** Whether the program may have been paused during the last check. */
  private boolean wasPaused() {
    return running.wasPausedWithin(probe.check().timeout());
  }

  private String problemOr(String withoutRoom) throws InterruptedException {
    try {
      return probe.problem();
    } catch (RejectedExecutionException e) {
      return withoutRoom;
    }
  }

  private static Duration growing(int round) {
    return Duration.ofMillis(Math.clamp(2L * round, MIN_PAUSE_MS, MAX_PAUSE_MS));
  }

  /** Waits; false as soon as the attempt ends or is told to. */
  private boolean pause(Duration time) throws InterruptedException {
    return !stopping.await(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void report(String problem) {
    var health = new AttemptUpdate.Checked(probe.attempt().port(), problem.isEmpty(), problem);
    // A resumed attempt may have been healthy, and its owner would replace it for this report.
    boolean isResuming = probe.attempt().resumes() && !health.healthy() && unhealthy == null;
    if (!isResuming && !health.equals(reported)) {
      reported = health;
      probe.attempt().listener().tell(health);
    }
  }

  private void fail(String problem) {
    if (stopping.getCount() > 0) {
      TaskOutcome failed = new TaskOutcome.Failed(FailureCode.marked("unhealthy", problem));
      unhealthy = failed;
      report(problem);
      cancel();
      var _ =
          result.completeOnTimeout(
              AttemptResult.of(failed), STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public CompletableFuture<AttemptResult> result() {
    return result;
  }

  @Override
  public long awaitedBytes() {
    return running.awaitedBytes();
  }

  @Override
  public boolean giveBack() {
    return running.giveBack();
  }

  @Override
  public void cancel() {
    stopping.countDown();
    running.cancel();
  }
}
