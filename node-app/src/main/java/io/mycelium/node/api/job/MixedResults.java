package io.mycelium.node.api.job;

import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.audit.setting.SettingLog;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.persistence.JournalReader;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds out whether a job's results come from different releases or settings. Calls block. */
record MixedResults(JournalReader journal) {
  /** The warnings about a job that has ended. */
  List<String> warnings(JobName name, JobState job) {
    if (job.items().succeeded() < 2) {
      return List.of();
    }
    // A job that reuses work keeps one release, and its tasks may be older than itself.
    List<StoredTask> sample = job.plan().recipe() == null ? sample(name, job) : List.of();
    return Stream.concat(ofReleases(sample).stream(), ofSettings(name, job, sample).stream())
        .toList();
  }

  /**
   * The first and last successful task of the submission and of each retry. Items start in their
   * order, so these show a lasting change without a read for each of a million items.
   */
  private List<StoredTask> sample(JobName name, JobState job) {
    StoredTasks tasks = new StoredTasks(journal);
    return successesByRound(name, job).stream()
        .filter(round -> round.getCount() > 0)
        .flatMap(round -> Stream.of(round.getMin(), round.getMax()))
        .distinct()
        .map(
            item ->
                tasks
                    .find(name.task(item))
                    .filter(StoredTask::hasSucceeded)
                    .or(() -> tasks.find(name.batch(job.plan(), item))))
        .flatMap(Optional::stream)
        .toList();
  }

  private List<IntSummaryStatistics> successesByRound(JobName name, JobState job) {
    if (job.retriedBy() == null) {
      return List.of(
          IntStream.range(0, job.plan().items())
              .filter(item -> job.statusOf(item) == JobState.Status.SUCCEEDED)
              .summaryStatistics());
    }
    List<IntSummaryStatistics> rounds = new ArrayList<>(List.of(new IntSummaryStatistics()));
    journal.forEach(
        entityOf(name),
        1,
        row -> {
          JobEvent event = JobActor.EVENTS.decode(row.envelope().payload());
          if (event instanceof JobEvent.Retried) {
            rounds.add(new IntSummaryStatistics());
          } else if (event instanceof JobEvent.ItemsEnded ended) {
            ended.succeeded().forEach(rounds.getLast()::accept);
          }
        });
    return rounds;
  }

  private static Optional<String> ofReleases(List<StoredTask> sample) {
    List<String> releases =
        sample.stream()
            .map(
                task ->
                    task.leases().stream()
                        .map(lease -> lease.component() + "@" + lease.version())
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(" with ")))
            .distinct()
            .toList();
    return releases.size() < 2
        ? Optional.empty()
        : Optional.of(
            "the results come from different releases: %s; for results of one, run the job again under a new name with one version as its range"
                .formatted(String.join(", ", releases)));
  }

  private Optional<String> ofSettings(JobName name, JobState job, List<StoredTask> sample) {
    String component = job.plan().template().loads().getFirst().component().value();
    long fromMs =
        sample.stream()
            .mapToLong(StoredTask::startedMs)
            .min()
            .orElse(Objects.requireNonNull(job.submitted()).time().toEpochMilli());
    long untilMs =
        journal.last(entityOf(name)).map(row -> row.envelope().time().wallMs()).orElse(fromMs);
    NavigableMap<Long, Map<SettingId, String>> timeline =
        new SettingLog(journal).timeline(component);
    long firstMs = Objects.requireNonNull(timeline.floorKey(fromMs));
    return Set.copyOf(timeline.subMap(firstMs, true, Math.max(firstMs, untilMs), true).values())
                .size()
            < 2
        ? Optional.empty()
        : Optional.of(
            "the settings of %s changed during the job, so its items may have seen different ones; see 'mycelium config history', and run the job again under a new name if that matters"
                .formatted(component));
  }

  private String entityOf(JobName name) {
    return new EntityNames(journal, JobActor.KEY).prefix() + name;
  }
}
