package io.mycelium.kit.harness;

import io.mycelium.api.FileLists;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.UnloadOutcome;
import io.mycelium.runtime.health.AttemptPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** One loaded version of the component on the node of the test. */
public final class HarnessSlot {
  private static final long EXTRA_SECONDS = 30;

  private final LoadedSlot component;
  private final Isolation isolation;
  private final HarnessMetrics metrics;
  private final Duration unloadLimit;
  private final Path attempts;
  private final AtomicLong tasks = new AtomicLong();

  HarnessSlot(
      LoadedSlot component,
      Isolation isolation,
      HarnessMetrics metrics,
      Duration unloadLimit,
      Path attempts) {
    this.attempts = attempts;
    this.component = component;
    this.isolation = isolation;
    this.metrics = metrics;
    this.unloadLimit = unloadLimit;
  }

  /** Component, version and generation, for example {@code hello@1.0.0#1}. */
  public String name() {
    return component.name();
  }

  /** The isolation tier that the slot runs in. */
  public Isolation isolation() {
    return isolation;
  }

  /** The slot's metrics. */
  public HarnessMetrics metrics() {
    HarnessTiers.requireLent(isolation, Facility.METRICS);
    return metrics;
  }

  /** Runs an operation to its end and returns the result as text; fails the test otherwise. */
  public String run(String operation, String json) {
    return submit(operation, json).result();
  }

  /**
   * Starts an operation and returns at once. As on a node, the task fails if the slot is unloading
   * or runs too many tasks, or if the component has exceeded its quota.
   */
  public HarnessTask submit(String operation, String json) {
    return submit(operation, json, Map.of());
  }

  /** Starts an operation with input files, given as their content by name, and returns at once. */
  public HarnessTask submit(String operation, String json, Map<String, byte[]> files) {
    String id = "t-" + tasks.incrementAndGet();
    AttemptFolders folders = new AttemptFolders(attempts.resolve(id));
    stage(files, folders);
    HarnessTask.Reports reports = new HarnessTask.Reports();
    int port = AttemptPorts.take(new TaskId(id));
    RunningTask running =
        run(
            AttemptSpec.of(new TaskId(id), 1, operation, json.getBytes(StandardCharsets.UTF_8))
                .reportingTo(reports)
                .in(folders)
                .on(port));
    var _ = running.result().thenRun(() -> AttemptPorts.release(port));
    return new HarnessTask(
        "task %s '%s' of %s".formatted(id, operation, name()), reports, folders, running, port);
  }

  private static void stage(Map<String, byte[]> files, AttemptFolders folders) {
    FileLists.check(files.keySet());
    try {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        var _ = Files.write(folders.input(file.getKey()), file.getValue()).toFile().setReadOnly();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private RunningTask run(AttemptSpec spec) {
    try {
      return component.run(spec);
    } catch (RejectedExecutionException e) {
      return RunningTask.ended(AttemptResult.refused(e));
    }
  }

  /** Unloads the slot, even with running tasks, and waits until it is verified or leaked. */
  public UnloadOutcome unload() {
    long limit = unloadLimit.toSeconds() + EXTRA_SECONDS;
    try {
      return component.unload(unloadLimit).get(limit, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new AssertionError("%s did not unload within %d s".formatted(name(), limit), e);
    } catch (ExecutionException never) {
      throw new IllegalStateException(never);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("the unload of %s was interrupted".formatted(name()), e);
    }
  }
}
