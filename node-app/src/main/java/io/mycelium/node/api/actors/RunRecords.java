package io.mycelium.node.api.actors;

import io.mycelium.actors.step.RunSteps;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.StepsApi;
import io.mycelium.persistence.JournalReader;
import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Reads the steps of runs from the journal, and continues the last few readings. Calls block. */
final class RunRecords {
  private static final int MAX_KEPT = 8;
  private static final int LISTED_ITEMS = 500;

  private final JournalReader journal;
  private final SequencedMap<TaskId, SoftReference<Reading>> kept = new LinkedHashMap<>();

  private static final class Reading {
    private final RunSteps steps = new RunSteps();
    private long sequenceNr;
  }

  RunRecords(JournalReader journal) {
    this.journal = journal;
  }

  /** Answers a question about the present steps of a run. */
  <T> T read(TaskId run, Function<RunSteps, T> question) {
    Reading reading = reading(run);
    synchronized (reading.steps) {
      return EntityClient.reading(
          () -> {
            journal.forEach(
                StepLogActor.entityOf(run),
                reading.sequenceNr + 1,
                row -> {
                  reading.steps.add(StepLogActor.EVENTS.decode(row.envelope().payload()));
                  reading.sequenceNr = row.sequenceNr();
                });
            return question.apply(reading.steps);
          });
    }
  }

  private synchronized Reading reading(TaskId run) {
    Reading reading =
        Optional.ofNullable(kept.get(run)).map(SoftReference::get).orElseGet(Reading::new);
    kept.putLast(run, new SoftReference<>(reading));
    if (kept.size() > MAX_KEPT) {
      kept.pollFirstEntry();
    }
    return reading;
  }

  /** The steps of a task. A run that is stopped at once can't record that. */
  ListPage steps(TaskId run) {
    boolean isOpen = isOpen(run);
    return ListPage.of(
        read(
            run,
            steps ->
                steps.steps().stream()
                    .map(step -> Resource.of(step.name(), facts(step, steps, isOpen)))
                    .toList()));
  }

  private boolean isOpen(TaskId run) {
    StoredTasks tasks = new StoredTasks(journal);
    Optional<StoredTask> task = tasks.find(run);
    if (task.isEmpty() && !tasks.isArchived(run)) {
      throw KindRefusals.missing(ResourceKind.TASKS, run);
    }
    return task.filter(is -> is.state() instanceof TaskState.Open).isPresent();
  }

  private static StepsApi.StepFacts facts(StepsRecorded.Step step, RunSteps steps, boolean isOpen) {
    Map<String, Integer> counts = new HashMap<>();
    steps.items(step.name()).forEach(item -> counts.merge(item.state(), 1, Integer::sum));
    return new StepsApi.StepFacts(
        step.name(),
        step.needs(),
        step.release(),
        step.operation(),
        !isOpen && step.state().matches("waiting|running") ? "stopped" : step.state(),
        step.items(),
        counts.getOrDefault("ran", 0),
        counts.getOrDefault("reused", 0),
        counts.getOrDefault("failed", 0),
        isOpen ? counts.getOrDefault("running", 0) : 0,
        step.reason());
  }

  /** A page of the items of a step, from a position among all of them. */
  ListPage items(TaskId run, String step, String state, long from) {
    if (!state.matches("|running|ran|reused|failed")) {
      throw new IllegalArgumentException(
          "state '%s' is none of running, ran, reused, failed".formatted(state));
    }
    List<StepsRecorded.Item> all =
        read(
            run,
            steps -> {
              if (steps.steps().stream().noneMatch(known -> known.name().equals(step))) {
                throw new ApiException(
                    ApiError.NOT_FOUND, "task %s has no step '%s'".formatted(run, step));
              }
              return List.copyOf(steps.items(step));
            });
    int[] found =
        IntStream.range(Math.clamp(from, 0, all.size()), all.size())
            .filter(index -> state.isEmpty() || all.get(index).state().equals(state))
            .limit(LISTED_ITEMS + 1L)
            .toArray();
    return new ListPage(
        IntStream.of(found)
            .limit(LISTED_ITEMS)
            .mapToObj(all::get)
            .map(
                is ->
                    Resource.of(
                        is.name(), new StepsApi.StepItemFacts(is.name(), is.task(), is.state())))
            .toList(),
        found.length > LISTED_ITEMS ? Integer.toString(found[LISTED_ITEMS]) : "");
  }
}
