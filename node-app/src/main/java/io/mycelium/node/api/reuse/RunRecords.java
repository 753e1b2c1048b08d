package io.mycelium.node.api.reuse;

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
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.KindRefusals;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.node.api.task.WaitingTasks;
import io.mycelium.node.api.usage.Usages;
import io.mycelium.persistence.JournalReader;
import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** Reads the steps of runs from the journal, and continues the last few readings. Calls block. */
public final class RunRecords {
  private static final int MAX_KEPT = 8;
  private static final int ASKED_AT_ONCE = 16;
  private static final int LISTED_ITEMS = 500;

  private final JournalReader journal;
  private final WaitingTasks waiting;
  private final Usages usages;
  private final SequencedMap<TaskId, SoftReference<Reading>> kept = new LinkedHashMap<>();

  /**
   * A step as the run has recorded it, with the number of items in each state and the open tasks.
   */
  private record Tally(
      StepsRecorded.Step step, String versions, Map<String, Integer> counts, List<String> open) {}

  private static final class Reading {
    private final RunSteps steps = new RunSteps();
    private long sequenceNr;
  }

  public RunRecords(JournalReader journal, WaitingTasks waiting) {
    this.waiting = waiting;
    this.journal = journal;
    this.usages = new Usages(journal);
  }

  /** Whether a task has recorded steps. */
  public static boolean hasSteps(JournalReader journal, TaskId task) {
    return EntityClient.reading(
        () -> !journal.events(StepLogActor.entityOf(task), 1, Long.MAX_VALUE, 1).isEmpty());
  }

  /** Answers a question about the present steps of a run. */
  public <T> T read(TaskId run, Function<RunSteps, T> question) {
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
  public ListPage steps(TaskId run) {
    boolean isOpen = isOpen(run);
    List<Tally> all =
        read(run, steps -> steps.steps().stream().map(step -> tally(step, steps)).toList());
    return ListPage.of(
        all.stream()
            .gather(
                Gatherers.mapConcurrent(
                    ASKED_AT_ONCE, tally -> Resource.of(tally.step().name(), facts(tally, isOpen))))
            .toList());
  }

  /** The usage of the steps of a task. */
  public ListPage usage(TaskId run) {
    if (!hasSteps(journal, run)) {
      // Refuses an unknown task, and keeps the readings of runs.
      var _ = isOpen(run);
      return ListPage.of(List.of());
    }
    return usages.ofRun(run, read(run, Usages.RunItems::of));
  }

  private boolean isOpen(TaskId run) {
    StoredTasks tasks = new StoredTasks(journal);
    Optional<StoredTask> task = tasks.find(run);
    if (task.isEmpty() && !tasks.isArchived(run)) {
      throw KindRefusals.missing(ResourceKind.TASKS, run);
    }
    return task.filter(stored -> stored.state() instanceof TaskState.Open).isPresent();
  }

  private static Tally tally(StepsRecorded.Step step, RunSteps steps) {
    Map<String, Integer> counts = new HashMap<>();
    steps.items(step.name()).forEach(item -> counts.merge(item.state(), 1, Integer::sum));
    return new Tally(
        step,
        steps.versions(step.name()),
        counts,
        steps.items(step.name()).stream()
            .filter(item -> item.state().equals("running"))
            .map(StepsRecorded.Item::task)
            .toList());
  }

  /** The record has each submitted task as running, so the tasks are asked whether they wait. */
  private StepsApi.StepFacts facts(Tally tally, boolean isOpen) {
    StepsRecorded.Step step = tally.step();
    Map<String, Integer> counts = tally.counts();
    Optional<String> wait = isOpen ? waiting.whyNoneRuns(tally.open().stream()) : Optional.empty();
    String state = wait.isPresent() ? "waiting" : step.state();
    return new StepsApi.StepFacts(
        step.name(),
        step.needs(),
        step.release(),
        tally.versions(),
        step.operation(),
        !isOpen && state.matches("waiting|running") ? "stopped" : state,
        step.items(),
        counts.getOrDefault("ran", 0),
        counts.getOrDefault("reused", 0),
        counts.getOrDefault("failed", 0),
        isOpen && wait.isEmpty() ? tally.open().size() : 0,
        wait.orElse(step.reason()));
  }

  /** A page of the items of a step, from a position among all of them. */
  public ListPage items(TaskId run, String step, String state, long from) {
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
    List<StepsRecorded.Item> page =
        IntStream.of(found).limit(LISTED_ITEMS).mapToObj(all::get).toList();
    Map<String, String> waits =
        waiting.reasons(
            page.stream()
                .filter(item -> item.state().equals("running"))
                .map(StepsRecorded.Item::task));
    return new ListPage(
        page.stream()
            .map(
                item ->
                    new StepsApi.StepItemFacts(
                        item.name(),
                        item.task(),
                        item.state(),
                        waits.getOrDefault(item.task(), "")))
            .map(facts -> Resource.of(facts.item(), facts))
            .toList(),
        found.length > LISTED_ITEMS ? Integer.toString(found[LISTED_ITEMS]) : "");
  }
}
