package io.mycelium.node.api.job;

import io.mycelium.actors.job.JobName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs the comparisons of jobs' results in the background, and keeps the last few. Thread-safe. */
final class JobComparisons {
  private static final int MAX_KEPT = 256;

  private final Duration wait;
  private final SequencedMap<Long, CompletableFuture<List<String>>> kept = new LinkedHashMap<>();

  JobComparisons(Duration wait) {
    this.wait = wait;
  }

  /**
   * The warnings of a comparison, or else that it has not ended within the wait.
   *
   * @param end the index of the job's last event in the feed
   */
  List<String> of(JobName job, long end, Supplier<List<String>> comparison) {
    List<String> unfinished =
        List.of(
            "the results may come from different releases, settings or secrets, and are not compared yet; run 'mycelium job status %s' later"
                .formatted(job));
    return started(end, comparison)
        .exceptionally(e -> List.of("%s (%s)".formatted(unfinished.getFirst(), e.getMessage())))
        .completeOnTimeout(unfinished, wait.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private synchronized CompletableFuture<List<String>> started(
      long end, Supplier<List<String>> comparison) {
    kept.values().removeIf(CompletableFuture::isCompletedExceptionally);
    if (kept.size() > MAX_KEPT) {
      kept.pollFirstEntry();
    }
    return kept.computeIfAbsent(
        end, _ -> CompletableFuture.supplyAsync(comparison, Thread::startVirtualThread));
  }
}
