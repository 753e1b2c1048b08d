package io.mycelium.cli.task;

import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Suggests {@code --batch} after a job whose programs took little longer than their starts. */
final class BatchHint {
  private static final int MIN_ITEMS = 100;

  /** Several items share each processor, so only the shortest time is near a program's own. */
  private static final long MAX_SHORTEST_MS = 100;

  private static final long MAX_MEDIAN_MS = 500;
  private static final int SAMPLED = 15;
  private static final int MAX_SUGGESTED = 100;

  private BatchHint() {}

  /** The hint for a job that has succeeded, unless its options decide on batches. */
  static Optional<String> of(TaskSubmission task, JobFacts job, JobClient jobs) {
    // Fewer batches than the job runs at once could leave processors idle.
    int batch = Math.min(MAX_SUGGESTED, job.items() / Math.max(1, job.parallel()));
    if (job.items() < MIN_ITEMS
        || batch < 2
        || Stream.of("batch", "reuse", "on-cut-off").anyMatch(task.options()::containsKey)) {
      return Optional.empty();
    }
    List<Long> durationsMs = sample(job, jobs);
    return durationsMs.stream()
        .sorted()
        .skip(durationsMs.size() / 2)
        .findFirst()
        .filter(
            medianMs ->
                medianMs <= MAX_MEDIAN_MS && Collections.min(durationsMs) <= MAX_SHORTEST_MS)
        .map(
            medianMs ->
                "An item's program took only about %d ms. For a faster job, add --batch %d."
                    .formatted(Math.max(1, medianMs), batch));
  }

  /** The times of evenly chosen items. Only programs have them, and only they run in batches. */
  private static List<Long> sample(JobFacts job, JobClient jobs) {
    List<Long> durationsMs = new ArrayList<>();
    try {
      jobs.results(
          job.job(),
          IntStream.range(0, SAMPLED).mapToObj(n -> 1 + n * (job.items() / SAMPLED)).toList(),
          false,
          results -> {
            results.stream()
                .flatMap(result -> Stream.ofNullable(result.task()))
                .flatMap(
                    task ->
                        Stream.ofNullable(new Task(task).facts(TaskStatusFacts.Used.class).usage()))
                .flatMap(usage -> Stream.ofNullable(usage.durationMs()))
                .forEach(durationsMs::add);
            return false;
          });
    } catch (RefusedException _) {
      // The job has succeeded, so a fleet that is away or too old only costs the hint.
    }
    return durationsMs;
  }
}
