package io.mycelium.actors.job;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.task.body.NetworkTask;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * The ports of jobs to their node.
 *
 * @param launchers makes the launcher of one entity
 * @param places how many tasks of a kind the fleet's processors run at once; never blocks
 * @param tick how often an open job repeats its requests
 */
public record JobPorts(
    Entities entities,
    Function<JobName, Launcher> launchers,
    ToLongFunction<NetworkTask> places,
    InstantSource clock,
    Duration tick) {
  /** Admits and submits the tasks of one job. */
  @FunctionalInterface
  public interface Launcher {
    /**
     * Submits an item's task, or retries it once for the job's latest retry. For a cancelled job,
     * withdraws that request, which may still be on its way. May be repeated.
     */
    CompletableFuture<Launch> launch(JobState job, int item);

    /**
     * Looks for the {@link Batch} of an item: {@code OPEN} if its task exists, and {@code FAILED}
     * if its items are to run in tasks of their own.
     */
    default CompletableFuture<Launch> findBatch(JobState job, int item) {
      return CompletableFuture.completedFuture(Launch.failed("there is no batch"));
    }
  }
}
