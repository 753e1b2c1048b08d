package io.mycelium.runtime.layer;

import io.mycelium.api.Component;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.StatusText;
import io.mycelium.runtime.AttemptSpec;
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
  private static final TaskOutcome UNTOLD =
      new TaskOutcome.Failed(
          "the task failed, and no memory or file descriptor was left to report the cause");

  private static final TaskOutcome ABANDONED =
      new TaskOutcome.Failed("the task did not end when its component was unloaded");

  private final AttemptSpec spec;
  private final ProgressThinner progress;
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private final CompletableFuture<TaskOutcome> outcome = new CompletableFuture<>();
  private @Nullable Thread thread;
  private boolean ended;
  private volatile FailureCode code = FailureCode.OPERATION_FAILED;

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
    TaskOutcome result = run(component);
    synchronized (this) {
      ended = true;
      thread = null;
    }
    Thread.interrupted();
    try {
      progress.finish();
    } finally {
      outcome.complete(cancelled() ? new TaskOutcome.Cancelled() : result);
    }
  }

  private TaskOutcome run(Component component) {
    try {
      byte[] result = component.run(this);
      if (result == null) {
        return invalid("the component has returned null instead of a result");
      }
      if (result.length > MAX_RESULT_BYTES) {
        return invalid(
            "the result has %d bytes, limit %d: keep it in the key-value store or in a file"
                .formatted(result.length, MAX_RESULT_BYTES));
      }
      return new TaskOutcome.Succeeded(result.clone());
    } catch (Throwable failure) {
      return failed(failure);
    }
  }

  private TaskOutcome invalid(String reason) {
    code = FailureCode.INVALID_RESULT;
    return new TaskOutcome.Failed(reason);
  }

  private TaskOutcome failed(Throwable failure) {
    try {
      code = FailureCode.of(failure);
      return new TaskOutcome.Failed(FailureText.full(failure));
    } catch (Throwable exhausted) {
      return UNTOLD;
    }
  }

  /** Fails the attempt, because its thread does not end although the component is unloaded. */
  void abandon() {
    outcome.complete(ABANDONED);
  }

  @Override
  public FailureCode failureCode() {
    return ABANDONED.equals(outcome.getNow(UNTOLD)) ? FailureCode.UNLOADED : code;
  }

  @Override
  public CompletableFuture<TaskOutcome> outcome() {
    return outcome;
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
    if (ended || outcome.isDone()) {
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
