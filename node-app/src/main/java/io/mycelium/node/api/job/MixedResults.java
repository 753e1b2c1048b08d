package io.mycelium.node.api.job;

import io.mycelium.actors.job.ItemSteps;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.setting.SecretWrites;
import io.mycelium.distribution.Digest;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reports what a job's baseline can't prevent: a changed secret, and a retry that took other
 * releases or settings. Calls block.
 */
record MixedResults(JournalReader journal, JobComparisons comparisons) {
  /** The warnings about a job that has ended. Its tasks are read only if they could differ. */
  List<String> warnings(JobName name, JobState job, IntFunction<TaskId> taskOfItem) {
    StoredRow end = journal.last(entityOf(name)).orElse(null);
    if (end == null || job.items().succeeded() < 2) {
      return List.of();
    }
    Stream<ComponentId> component = Stream.of(job.plan().template().loads().getFirst().component());
    if (hasOneBaseline(job)
        && secrets(component, submittedMs(job), end.envelope().time().wallMs()).isEmpty()) {
      return List.of();
    }
    return comparisons.of(
        name, end.ordering(), () -> compare(name, job, successfulTasks(name, job, taskOfItem)));
  }

  private static long submittedMs(JobState job) {
    return Objects.requireNonNull(job.submitted()).time().toEpochMilli();
  }

  /** Dependencies may have secrets, so their tasks are read. */
  private static boolean hasOneBaseline(JobState job) {
    Recipe recipe = job.plan().recipe();
    Baseline baseline = recipe == null ? job.plan().template().baseline() : recipe.baseline();
    return baseline != null && baseline.dependencies().isEmpty() && job.retriedBy() == null;
  }

  /** An item of a batch has a task of its own only if the batch has not decided it. */
  private Stream<TaskId> successfulTasks(
      JobName name, JobState job, IntFunction<TaskId> taskOfItem) {
    IntStream items = successfulItems(job);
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

  private static IntStream successfulItems(JobState job) {
    return IntStream.range(0, job.plan().items())
        .filter(item -> job.statusOf(item) == JobState.Status.SUCCEEDED);
  }

  /** The recipes of the results of a job that reuses work. */
  private List<Recipe> recipes(JobName name, JobState job) {
    ItemSteps steps = new ItemSteps(name, job.plan());
    journal.forEach(
        entityOf(name), 1, row -> steps.add(JobActor.EVENTS.decode(row.envelope().payload())));
    return successfulItems(job).mapToObj(steps::recipe).distinct().toList();
  }

  private String entityOf(JobName name) {
    return new EntityNames(journal, JobActor.KEY).prefix() + name;
  }

  private List<String> compare(JobName name, JobState job, Stream<TaskId> ids) {
    StoredTasks tasks = new StoredTasks(journal);
    boolean reuses = job.plan().recipe() != null;
    Set<String> versions = new TreeSet<>();
    Set<Digest> settings = new HashSet<>();
    Set<ComponentId> components = new HashSet<>();
    LongSummaryStatistics times = new LongSummaryStatistics();
    Set<String> warnings = new LinkedHashSet<>();
    if (reuses) {
      // Results with equal content and settings are equal work, whatever their versions.
      Set<Digest> contents = new HashSet<>();
      for (Recipe recipe : recipes(name, job)) {
        if (contents.add(recipe.content())) {
          versions.add(releasesOf(recipe));
        }
        settings.add(recipe.settings());
      }
    }
    ids.forEach(
        id -> {
          StoredTask task = tasks.find(id).orElse(null);
          if (task == null && job.retriedBy() != null && !reuses) {
            warnings.add(
                "some tasks are archived, so their releases, settings and secrets were not compared");
          } else if (task != null && (!reuses || task.changedMs() >= submittedMs(job))) {
            if (!reuses) {
              versions.add(releasesOf(task));
              Optional.ofNullable(task.state().order().body().baseline())
                  .ifPresent(baseline -> settings.add(Recipe.digest(baseline.settings())));
            }
            task.leases().forEach(lease -> components.add(lease.component()));
            times.accept(task.startedMs());
            times.accept(task.changedMs());
          }
        });
    if (versions.size() > 1) {
      warnings.add(
          "the results come from different releases: %s; for results of one, run the job again under a new name"
              .formatted(String.join(", ", versions)));
    }
    if (settings.size() > 1) {
      warnings.add(
          "the results come from different settings, since a retry takes the current ones; see 'mycelium config history', and for results of one, run the job again under a new name");
    }
    warnings.addAll(
        secrets(components.stream(), reuses ? submittedMs(job) : times.getMin(), times.getMax()));
    return List.copyOf(warnings);
  }

  private static String releasesOf(StoredTask task) {
    return task.leases().stream()
        .map(lease -> lease.component() + "@" + lease.version())
        .distinct()
        .sorted()
        .collect(Collectors.joining(" with "));
  }

  private static String releasesOf(Recipe recipe) {
    return Stream.concat(
            Stream.of(recipe.component() + "@" + recipe.version()),
            Optional.ofNullable(recipe.baseline()).stream()
                .flatMap(baseline -> baseline.dependencies().stream())
                .map(NetworkTask.Need::toString))
        .collect(Collectors.joining(" with "));
  }

  private List<String> secrets(Stream<ComponentId> components, long fromMs, long untilMs) {
    return components.flatMap(each -> ofSecrets(each, fromMs, untilMs)).sorted().toList();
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
