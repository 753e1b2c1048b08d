package io.mycelium.kit.harness;

import io.mycelium.api.json.Json;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptListener;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A task that was submitted to a slot, with its progress, log and outcome. */
public final class HarnessTask {
  /** The timeout of every wait for a task. */
  public static final Duration WAIT_LIMIT = Duration.ofSeconds(30);

  private static final Pattern CODE = Pattern.compile("\\[([a-z][a-z0-9-]*)] ");

  private final String name;
  private final Reports reports;
  private final AttemptFolders folders;
  private final RunningTask running;
  private final int port;

  HarnessTask(String name, Reports reports, AttemptFolders folders, RunningTask running, int port) {
    this.port = port;
    this.folders = folders;
    this.name = name;
    this.reports = reports;
    this.running = running;
    var _ = running.result().thenRun(reports::wake);
  }

  /**
   * One progress report of a task.
   *
   * @param fraction from 0 to 1
   * @param message human-readable text
   */
  public record Report(double fraction, String message) {}

  /** Collects the progress reports and log lines of a running task. */
  static final class Reports implements AttemptListener {
    private final List<Report> progress = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();
    private String status = "";

    @Override
    public synchronized void tell(AttemptUpdate update) {
      switch (update) {
        case AttemptUpdate.Progress(double fraction, String message) ->
            progress.add(new Report(fraction, message));
        case AttemptUpdate.Status(String json) -> status = json;
        case AttemptUpdate.Line(String text) -> lines.add(text);
        case AttemptUpdate.Checked _, AttemptUpdate.Declared _, AttemptUpdate.UsedState _ -> {}
      }
      notifyAll();
    }

    synchronized void wake() {
      notifyAll();
    }

    synchronized boolean await(BooleanSupplier wanted, BooleanSupplier over, long nanos)
        throws InterruptedException {
      long end = System.nanoTime() + nanos;
      while (!wanted.getAsBoolean()) {
        long left = end - System.nanoTime();
        if (over.getAsBoolean() || left <= 0) {
          return wanted.getAsBoolean();
        }
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
      return true;
    }
  }

  /** The port that the task may listen on. The harness runs no health checks. */
  public int port() {
    return port;
  }

  /** The progress reports so far, throttled as on a node. */
  public List<Report> progress() {
    synchronized (reports) {
      return List.copyOf(reports.progress);
    }
  }

  /** The last status that the task published, as {@link Json} reads it; empty if there is none. */
  public Map<String, @Nullable Object> status() {
    synchronized (reports) {
      return Json.object(reports.status.getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Waits until the task's status has this value under the key. */
  public void awaitStatus(String key, Object value) {
    Object wanted = Json.object(Json.bytes(Map.of(key, value))).get(key);
    await(
        "the status %s=%s".formatted(key, value), () -> Objects.equals(status().get(key), wanted));
  }

  /** The lines of the task's log. */
  public List<String> log() {
    synchronized (reports) {
      return List.copyOf(reports.lines);
    }
  }

  /** Waits for a line of the task's log that contains the text. */
  public void awaitLog(String part) {
    await(
        "a line with '" + part + "'",
        () -> reports.lines.stream().anyMatch(line -> line.contains(part)));
  }

  /** Waits until the task has reported at least this progress. */
  public void awaitProgress(double fraction) {
    await(
        "progress of " + fraction,
        () -> reports.progress.stream().anyMatch(report -> report.fraction() >= fraction));
  }

  private void await(String what, BooleanSupplier wanted) {
    try {
      if (!reports.await(wanted, () -> running.result().isDone(), WAIT_LIMIT.toNanos())) {
        throw new AssertionError(
            "%s never reported %s; it %s, its log is %s".formatted(name, what, ended(), log()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("the wait for %s was interrupted".formatted(what), e);
    }
  }

  private String ended() {
    TaskOutcome outcome = running.outcome().getNow(null);
    return outcome == null ? "runs" : "ended as " + text(outcome);
  }

  /** Tells the task to stop, as a user's cancellation or an expired time limit does. */
  public void cancel() {
    running.cancel();
  }

  /** Waits for the task to end and returns its outcome. */
  public TaskOutcome outcome() {
    try {
      return checked(running.outcome().get(WAIT_LIMIT.toNanos(), TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      throw new AssertionError(
          "%s has not ended within %s; its log is %s".formatted(name, WAIT_LIMIT, log()), e);
    } catch (ExecutionException never) {
      throw new IllegalStateException(never);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("the wait for %s was interrupted".formatted(name), e);
    }
  }

  /** As on a node, a task fails if its outputs are not valid. */
  private TaskOutcome checked(TaskOutcome outcome) {
    try {
      if (outcome instanceof TaskOutcome.Succeeded) {
        var _ = outputFiles();
      }
      return outcome;
    } catch (IllegalArgumentException e) {
      return new TaskOutcome.Failed("[invalid-result] " + e.getMessage());
    }
  }

  private Map<String, Path> outputFiles() {
    try {
      return folders.outputFiles();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Waits for the task to succeed and returns its output files by name, which last until the test
   * ends.
   */
  public Map<String, Path> outputs() {
    var _ = result();
    return outputFiles();
  }

  /** Waits for the task to succeed and returns the result as text; fails the test otherwise. */
  public String result() {
    return switch (outcome()) {
      case TaskOutcome.Succeeded(byte[] result) -> new String(result, StandardCharsets.UTF_8);
      case TaskOutcome other -> throw new AssertionError(name + " " + text(other));
    };
  }

  /** Waits for the task to fail and returns the reason; fails the test otherwise. */
  public String failure() {
    return switch (outcome()) {
      case TaskOutcome.Failed(String reason) -> reason;
      case TaskOutcome other -> throw new AssertionError(name + " did not fail: " + text(other));
    };
  }

  /** Waits for the task to fail with a code of its own and returns it; fails the test otherwise. */
  public String failureCode() {
    String reason = failure();
    Matcher code = CODE.matcher(reason);
    if (!code.lookingAt()) {
      throw new AssertionError(name + " failed without a code of its own: " + reason);
    }
    return code.group(1);
  }

  private static @Nullable String text(TaskOutcome outcome) {
    return switch (outcome) {
      case TaskOutcome.Succeeded(byte[] result) ->
          "succeeded: " + new String(result, StandardCharsets.UTF_8);
      case TaskOutcome.Failed(String reason) -> "failed: " + reason;
      case TaskOutcome.Cancelled() -> "cancelled";
    };
  }
}
