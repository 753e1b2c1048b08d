package io.mycelium.runtime.layer;

import io.mycelium.api.Component;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.StatusText;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.exec.TerminalLine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One attempt on its own thread. Keeps nothing of the component once it has ended. */
final class TaskRun implements TaskContext, RunningTask {
  static final int MAX_LOG_LINE_LENGTH = 4096;

  /** Created in advance: when memory or files are used up, no other outcome may be possible. */
  private static final AttemptResult UNTOLD =
      AttemptResult.failed(
          "the task failed, and no memory or file descriptor was left to report the cause");

  private static final AttemptResult ABANDONED =
      failed(FailureCode.UNLOADED, "the task did not end when its component was unloaded");

  private final AttemptSpec spec;
  private final ProgressThinner progress;
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private final CompletableFuture<AttemptResult> end = new CompletableFuture<>();
  private @Nullable Thread thread;
  private boolean ended;

  TaskRun(AttemptSpec spec, ProgressThinner progress) {
    this.spec = spec;
    this.progress = progress;
  }

  String name() {
    return "task " + spec.task() + "/" + spec.attempt();
  }

  /** Runs to the end on the calling thread. */
  void execute(Component component) {
    synchronized (this) {
      thread = Thread.currentThread();
      if (cancelled()) {
        thread.interrupt();
      }
    }
    AttemptResult result = run(component);
    synchronized (this) {
      ended = true;
      thread = null;
    }
    Thread.interrupted();
    try {
      progress.finish();
    } finally {
      end.complete(cancelled() ? AttemptResult.CANCELLED : result);
    }
  }

  private AttemptResult run(Component component) {
    try {
      byte[] result = component.run(this);
      if (result == null) {
        return failed(
            FailureCode.INVALID_RESULT, "the component has returned null instead of a result");
      }
      if (result.length > MAX_RESULT_BYTES) {
        return failed(
            FailureCode.INVALID_RESULT,
            "the result has %d bytes, limit %d: keep it in the key-value store or in a file"
                .formatted(result.length, MAX_RESULT_BYTES));
      }
      return AttemptResult.succeeded(result.clone());
    } catch (Throwable failure) {
      return failed(failure);
    }
  }

  private static AttemptResult failed(FailureCode code, String reason) {
    return AttemptResult.of(new TaskOutcome.Failed(reason), code);
  }

  private static AttemptResult failed(Throwable failure) {
    try {
      return failed(FailureCode.of(failure), FailureText.full(failure));
    } catch (Throwable exhausted) {
      return UNTOLD;
    }
  }

  /** Fails the attempt, because its thread does not end although the component is unloaded. */
  void abandon() {
    end.complete(ABANDONED);
  }

  @Override
  public CompletableFuture<AttemptResult> result() {
    return end;
  }

  @Override
  public synchronized void cancel() {
    if (!ended) {
      cancelled.countDown();
      if (thread != null) {
        thread.interrupt();
      }
    }
  }

  @Override
  public TaskId task() {
    return spec.task();
  }

  @Override
  public long attempt() {
    return spec.attempt();
  }

  @Override
  public String operation() {
    return spec.operation();
  }

  @Override
  public byte[] input() {
    return spec.input().clone();
  }

  @Override
  public synchronized Path inputs() {
    return folders().inputs();
  }

  @Override
  public synchronized Path outputs() {
    return folders().outputs();
  }

  @Override
  public int port() {
    if (spec.port() == 0) {
      throw new IllegalStateException(
          "operation '%s' has no port: declare a health check for it in extension.json"
              .formatted(operation()));
    }
    return spec.port();
  }

  /** A folder that was created after the end would never be deleted. */
  private AttemptFolders folders() {
    if (ended || end.isDone()) {
      throw new IllegalStateException(name() + " has ended, and its folders are deleted");
    }
    return spec.folders();
  }

  @Override
  public void progress(double fraction, String message) {
    progress.report(fraction, message);
  }

  @Override
  public void status(Map<String, ?> status) {
    progress.status(StatusText.of(status));
  }

  @Override
  public void log(String line) {
    // Rendering takes memory for each character, so it stops well after the limit.
    String start = line.substring(0, Math.min(line.length(), 16 * MAX_LOG_LINE_LENGTH));
    spec.listener().log(FailureText.cut(TerminalLine.shown(start), MAX_LOG_LINE_LENGTH));
  }

  @Override
  public boolean cancelled() {
    if (cancelled.getCount() > 0) {
      return false;
    }
    // INVARIANT: cancel holds this lock until it has interrupted the thread. A later interrupt
    // would hit the component's clean-up.
    synchronized (this) {
      return true;
    }
  }

  @Override
  public boolean awaitCancelled(Duration atMost) throws InterruptedException {
    return cancelled.await(atMost.toNanos(), TimeUnit.NANOSECONDS) && cancelled();
  }
}
