package io.mycelium.node.api.usage;

import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.step.RunSteps;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Resource;
import io.mycelium.node.api.task.TaskAttempts;
import io.mycelium.persistence.JournalReader;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Answers for the usage of jobs and runs, and continues the last few readings. Calls block. */
public final class Usages {
  private static final int MAX_KEPT = 16;
  private static final Duration MAX_READING = Duration.ofSeconds(1);
  private static final int MAX_SPANS_OF_STEP = 50;
  private static final int MAX_SPANS = 500;

  private final JournalReader journal;
  private final SequencedMap<Round, UsageTally> jobs = new LinkedHashMap<>();
  private final SequencedMap<RunAttempt, Map<String, StepUsage>> runs = new LinkedHashMap<>();

  /** An item ends once between a submission or retry and the next retry. */
  private record Round(JobName name, Instant submitted, Submitter by) {}

  private record RunAttempt(TaskId run, String request, long attempt) {}

  /** A copy of the items of a run, by step. */
  public record RunItems(
      String request, long attempt, Map<String, List<StepsRecorded.Item>> steps) {
    public static RunItems of(RunSteps run) {
      Map<String, List<StepsRecorded.Item>> steps = new LinkedHashMap<>();
      run.steps().forEach(step -> steps.put(step.name(), List.copyOf(run.items(step.name()))));
      return new RunItems(run.request(), run.attempt(), steps);
    }
  }

  public Usages(JournalReader journal) {
    this.journal = journal;
  }

  /** The usage of a job; {@code tasks} finds the task of an item. */
  public Resource ofJob(JobName name, JobState job, IntFunction<TaskId> tasks) {
    JobEvent.Submitted first = Objects.requireNonNull(job.submitted());
    UsageTally tally = kept(jobs, new Round(name, first.time(), job.submitter()), UsageTally::new);
    tally.count(
        IntStream.range(0, job.plan().items()).filter(item -> hasEnded(job.statusOf(item))),
        item -> job.plan().batch() > 1 ? Optional.empty() : read(tasks.apply(item)),
        Deadline.after(MAX_READING)::isOver);
    return Resource.of(name.value(), tally.facts(null, null));
  }

  private static boolean hasEnded(JobState.Status item) {
    return item == JobState.Status.SUCCEEDED || item == JobState.Status.FAILED;
  }

  /** The usage of each step of a run. */
  public ListPage ofRun(TaskId run, RunItems items) {
    Map<String, StepUsage> steps =
        kept(runs, new RunAttempt(run, items.request(), items.attempt()), ConcurrentHashMap::new);
    int maxSpans = Math.clamp(MAX_SPANS / Math.max(1, items.steps().size()), 1, MAX_SPANS_OF_STEP);
    Deadline end = Deadline.after(MAX_READING);
    return ListPage.of(
        items.steps().entrySet().stream()
            .map(
                step ->
                    Resource.of(
                        step.getKey(),
                        steps
                            .computeIfAbsent(
                                step.getKey(), _ -> new StepUsage(task -> read(new TaskId(task))))
                            .facts(step.getValue(), maxSpans, end::isOver)))
            .toList());
  }

  private Optional<TaskAttempts.Run> read(TaskId task) {
    return TaskAttempts.read(journal, task).run();
  }

  private synchronized <K, V> V kept(SequencedMap<K, V> recent, K key, Supplier<V> fresh) {
    V value = Objects.requireNonNullElseGet(recent.get(key), fresh);
    recent.putLast(key, value);
    if (recent.size() > MAX_KEPT) {
      recent.pollFirstEntry();
    }
    return value;
  }
}
