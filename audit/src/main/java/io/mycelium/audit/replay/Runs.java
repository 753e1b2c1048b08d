package io.mycelium.audit.replay;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.step.RunSteps;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.audit.replay.History.Kind;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the records of runs up to a time. A run is a task that has recorded steps. */
final class Runs {
  private static final String PREFIX = Kind.prefixOf(StepLogActor.KEY);
  private static final int MAX_STEPS = 50;

  private final History history;
  private final Instant time;
  private final Map<String, Long> starts = new HashMap<>();
  private @Nullable Set<String> ids;

  /** The state of an item, as a run has recorded it. */
  record Mark(String run, String step, StepsRecorded.Item item) {
    boolean isReuse() {
      return item.state().equals("reused");
    }
  }

  Runs(History history, Instant time) {
    this.history = history;
    this.time = time;
  }

  boolean isRun(String task) {
    if (ids == null) {
      ids = history.allIds(PREFIX);
    }
    return ids.contains(task);
  }

  /** A task's id after the word for its kind. */
  String named(String task) {
    return (isRun(task) ? "run " : "task ") + task;
  }

  /** The index of the first event in a run's record. */
  long start(String run) {
    return starts.computeIfAbsent(run, _ -> history.first(PREFIX + run).orElseThrow().ordering());
  }

  /** The run that has submitted a task with this cause. */
  Optional<String> runOf(Cause cause) {
    return TaskOrigin.Step.starter(cause).filter(this::isRun);
  }

  /** The job with reuse that has submitted a task with this cause. */
  Optional<String> jobOf(Cause cause) {
    return TaskOrigin.Step.starter(cause)
        .filter(name -> !isRun(name))
        .flatMap(TaskOrigin.OfJob::nameIn);
  }

  /** Visits the events of all attempts of a run. */
  void read(String run, Consumer<StepsRecorded> visitor) {
    history.chain(
        PREFIX + run,
        time,
        (_, envelope) -> visitor.accept(StepLogActor.EVENTS.decode(envelope.payload())));
  }

  /** The steps of a run's latest attempt. */
  RunSteps steps(String run) {
    RunSteps steps = new RunSteps();
    read(run, steps::add);
    return steps;
  }

  /** Visits the marks of all runs. */
  void marks(Consumer<Mark> visitor) {
    history.feed(
        PREFIX,
        envelope -> {
          if (history.isBy(envelope.time().wall(), time)) {
            String run = envelope.persistenceId().substring(PREFIX.length());
            for (StepsRecorded.Step step : StepLogActor.EVENTS.decode(envelope.payload()).steps()) {
              step.changed().forEach(item -> visitor.accept(new Mark(run, step.name(), item)));
            }
          }
        });
  }

  /** Sentences on who has started and reused a task; empty unless it is named after its work. */
  String origin(String task, Cause cause) {
    if (!TaskOrigin.Step.isSubmittedWith(cause)) {
      return "";
    }
    String run = runOf(cause).orElse("");
    Set<String> places = new LinkedHashSet<>();
    Set<String> reusers = new LinkedHashSet<>();
    marks(
        mark -> {
          if (mark.item().task().equals(task) && mark.run().equals(run)) {
            String item = mark.item().name();
            places.add(
                "%sstep '%s'"
                    .formatted(item.isEmpty() ? "" : "item '%s' of ".formatted(item), mark.step()));
          } else if (mark.item().task().equals(task) && mark.isReuse()) {
            reusers.add("run " + mark.run());
          }
        });
    String starter =
        run.isEmpty()
            ? jobOf(cause).map("job %s"::formatted).orElse(Sentences.who(cause) + " for reuse")
            : "run " + run;
    return " The task was started by %s%s%s."
        .formatted(
            starter,
            places.isEmpty() ? "" : " for " + Sentences.few(places),
            reusers.isEmpty() ? "" : ", and reused by " + Sentences.few(reusers));
  }

  /** A sentence on the steps of a run; empty for any other task. */
  String summary(String task) {
    RunSteps record = steps(task);
    List<StepsRecorded.Step> steps = record.steps();
    return steps.isEmpty()
        ? ""
        : steps.stream()
            .limit(MAX_STEPS)
            .map(step -> tally(step, record.items(step.name())))
            .collect(
                Collectors.joining(
                    "; ",
                    " Its steps, as last recorded: ",
                    steps.size() > MAX_STEPS
                        ? "; and %d more.".formatted(steps.size() - MAX_STEPS)
                        : "."));
  }

  private static String tally(StepsRecorded.Step step, Collection<StepsRecorded.Item> items) {
    Map<String, Long> counts =
        items.stream()
            .collect(Collectors.groupingBy(StepsRecorded.Item::state, Collectors.counting()));
    return "'%s' %s (%s: %d ran, %d reused, %d failed)"
        .formatted(
            step.name(),
            step.state(),
            Sentences.count(step.items(), "item"),
            counts.getOrDefault("ran", 0L),
            counts.getOrDefault("reused", 0L),
            counts.getOrDefault("failed", 0L));
  }
}
