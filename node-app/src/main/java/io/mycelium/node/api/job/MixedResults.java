package io.mycelium.node.api.job;

import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.setting.SecretWrites;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.audit.setting.SettingLog;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds out whether a job's results come from different releases, settings or secrets. Calls block.
 */
record MixedResults(
    JournalReader journal, Supplier<ReleaseLog> releases, JobComparisons comparisons) {
  /** The warnings about a job that has ended. Its tasks are read only if they could differ. */
  List<String> warnings(JobName name, JobState job, IntFunction<TaskId> taskOfItem) {
    StoredRow end =
        journal.last(new EntityNames(journal, JobActor.KEY).prefix() + name).orElse(null);
    if (end == null || job.items().succeeded() < 2) {
      return List.of();
    }
    Set<ComponentId> components = new HashSet<>();
    if (hasOneChoice(job.plan(), components)
        && changes(components, submittedMs(job), end.envelope().time().wallMs()).isEmpty()) {
      return List.of();
    }
    return comparisons.of(
        name, end.ordering(), () -> compare(job, successfulTasks(name, job, taskOfItem)));
  }

  private static long submittedMs(JobState job) {
    return Objects.requireNonNull(job.submitted()).time().toEpochMilli();
  }

  /** Whether only one release of each needed component ever fitted; collects these components. */
  private boolean hasOneChoice(JobPlan plan, Set<ComponentId> components) {
    Recipe recipe = plan.recipe();
    return recipe != null
        ? hasOneChoice(recipe.component(), VersionRange.exactly(recipe.version()), components)
        : plan.template().loads().stream()
            .allMatch(need -> hasOneChoice(need.component(), need.range(), components));
  }

  private boolean hasOneChoice(
      ComponentId component, VersionRange range, Set<ComponentId> components) {
    List<Release> fitting =
        releases
            .get()
            .newestFirst(component)
            .filter(release -> range.contains(release.version()))
            .limit(2)
            .toList();
    if (fitting.size() != 1) {
      return false;
    }
    return !components.add(component)
        || fitting
            .getFirst()
            .bundles()
            .map(Release::traits)
            .allMatch(
                traits ->
                    traits.requires().isEmpty()
                        && traits.dependencies().stream()
                            .allMatch(
                                needed ->
                                    hasOneChoice(needed.component(), needed.range(), components)));
  }

  /** An item of a batch has a task of its own only if the batch has not decided it. */
  private Stream<TaskId> successfulTasks(
      JobName name, JobState job, IntFunction<TaskId> taskOfItem) {
    IntStream items =
        IntStream.range(0, job.plan().items())
            .filter(item -> job.statusOf(item) == JobState.Status.SUCCEEDED);
    if (job.plan().batch() == 1) {
      return items.mapToObj(taskOfItem);
    }
    Set<String> stored =
        Set.copyOf(new EntityNames(journal, TaskActor.KEY).startingWith(name.taskPrefix()));
    return items
        .mapToObj(
            item ->
                stored.contains(name.task(item).value())
                    ? name.task(item)
                    : name.batch(job.plan(), item))
        .distinct();
  }

  private List<String> compare(JobState job, Stream<TaskId> ids) {
    StoredTasks tasks = new StoredTasks(journal);
    // Earlier work is reused only if its content and settings are equal, whatever its version.
    boolean reuses = job.plan().recipe() != null;
    Set<String> versions = new TreeSet<>();
    Set<ComponentId> components = new HashSet<>();
    LongSummaryStatistics times = new LongSummaryStatistics();
    Set<String> warnings = new LinkedHashSet<>();
    ids.forEach(
        id -> {
          StoredTask task = tasks.find(id).orElse(null);
          if (task == null && !reuses) {
            warnings.add(
                "some tasks are archived, so their releases, settings and secrets were not compared");
          } else if (task != null && (!reuses || task.changedMs() >= submittedMs(job))) {
            versions.add(releasesOf(task));
            task.leases().forEach(lease -> components.add(lease.component()));
            times.accept(task.startedMs());
            times.accept(task.changedMs());
          }
        });
    if (versions.size() > 1) {
      warnings.add(
          "the results come from different releases: %s; for results of one, run the job again under a new name with one version as its range"
              .formatted(String.join(", ", versions)));
    }
    warnings.addAll(
        changes(components, reuses ? submittedMs(job) : times.getMin(), times.getMax()));
    return List.copyOf(warnings);
  }

  private static String releasesOf(StoredTask task) {
    return task.leases().stream()
        .map(lease -> lease.component() + "@" + lease.version())
        .distinct()
        .sorted()
        .collect(Collectors.joining(" with "));
  }

  private List<String> changes(Set<ComponentId> components, long fromMs, long untilMs) {
    return components.stream()
        .flatMap(
            each ->
                Stream.concat(
                    ofSettings(each, fromMs, untilMs).stream(), ofSecrets(each, fromMs, untilMs)))
        .sorted()
        .toList();
  }

  private Optional<String> ofSettings(ComponentId component, long fromMs, long untilMs) {
    NavigableMap<Long, Map<SettingId, String>> timeline =
        new SettingLog(journal).timeline(component.value());
    long firstMs = Objects.requireNonNull(timeline.floorKey(fromMs));
    return Set.copyOf(timeline.subMap(firstMs, true, Math.max(firstMs, untilMs), true).values())
                .size()
            < 2
        ? Optional.empty()
        : Optional.of(
            "the settings of %s changed during the job, so its items may have seen different ones; see 'mycelium config history', and run the job again under a new name if that matters"
                .formatted(component));
  }

  private Stream<String> ofSecrets(ComponentId component, long fromMs, long untilMs) {
    return new SecretWrites(journal)
        .of(component).stream()
            .filter(write -> write.timeMs() > fromMs && write.timeMs() <= untilMs)
            .map(SecretWrites.Write::secret)
            .distinct()
            .map(
                "the secret %s was written during the job, so its items may have seen different values; run the job again under a new name if that matters"
                    ::formatted);
  }
}
