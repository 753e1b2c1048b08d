package io.mycelium.audit.replay;

import io.mycelium.actors.event.Folding;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.api.TaskId;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Picks the events that explain a job, a schedule or one of their tasks, up to a time. */
record JobTrail(
    History history,
    Instant time,
    BiConsumer<Recorded<?, ?>, String> steps,
    Consumer<String> notes) {
  /** The most events of one entity that are shown besides its first. */
  private static final int MAX_EVENTS = 100;

  /** Collects the steps of a job, and returns its state in a sentence. */
  String ofJob(JobName name) {
    JobState state =
        addJob(
            name,
            event -> !(event instanceof JobEvent.ItemsEnded ended) || !ended.failed().isEmpty());
    if (state.submitted() == null) {
      throw missing("job", name.value());
    }
    return "At %s, job %s had the state %s: %s."
        .formatted(time, name, state.status().text(), state.tally());
  }

  /** Collects the steps of a schedule, and returns its state in a sentence. */
  String ofSchedule(ScheduleName name) {
    ScheduleState state =
        add(Kind.SCHEDULE, name.value(), _ -> true, each -> JobSentences.of(name, each));
    if (state.equals(ScheduleState.EMPTY)) {
      throw missing("schedule", name.value());
    }
    return state.set() == null
        ? "At %s, schedule %s had been removed.".formatted(time, name)
        : "At %s, schedule %s was %s; open runs: %d."
            .formatted(
                time, name, state.paused() ? "paused" : "active", state.runs().open().size());
  }

  /** Collects the steps of the job and the schedule that a task belongs to, if any. */
  void addOrigin(TaskId task) {
    addRun(task.value());
    JobName.ofTask(task)
        .ifPresent(
            job ->
                addJob(
                    job,
                    event ->
                        !(event instanceof JobEvent.ItemsEnded
                            || event instanceof JobEvent.Ended)));
  }

  private JobState addJob(JobName name, Predicate<JobEvent> shown) {
    addRun(name.value());
    return add(Kind.JOB, name.value(), shown, each -> JobSentences.of(name, each));
  }

  /** The event that made a run due, and the rule of that time. */
  private void addRun(String run) {
    ScheduleName name = ScheduleName.ofRun(run).orElse(null);
    if (name == null) {
      return;
    }
    List<Recorded<ScheduleEvent, ScheduleState>> rule = new ArrayList<>();
    var _ =
        history.replay(
            Kind.SCHEDULE,
            name.value(),
            time,
            each -> {
              if (each.event() instanceof ScheduleEvent.RuleSet) {
                rule.clear();
                rule.add(each);
              } else if (each.before().after(each.event()).runs().open().contains(run)
                  && !each.before().runs().open().contains(run)) {
                Stream.concat(rule.stream(), Stream.of(each))
                    .forEach(step -> steps.accept(step, JobSentences.of(name, step)));
              }
            });
  }

  private <E, S extends Folding<E, S>> S add(
      Kind<E, S> kind, String id, Predicate<E> shown, Function<Recorded<E, S>, String> sentence) {
    List<Recorded<E, S>> kept = new ArrayList<>();
    S state =
        history.replay(
            kind,
            id,
            time,
            each -> {
              if (shown.test(each.event())) {
                kept.add(each);
              }
              if (kept.size() > MAX_EVENTS + 1) {
                kept.remove(1);
                notes.accept(
                    "Earlier events of " + id + " are left out; --at shows an earlier time.");
              }
            });
    kept.forEach(each -> steps.accept(each, sentence.apply(each)));
    return state;
  }

  private AuditException missing(String kind, String name) {
    return new AuditException(
        Outcome.Reason.NOT_FOUND,
        "there was no %s '%s' up to %s; 'mycelium get %ss' lists the present ones"
            .formatted(kind, name, time, kind));
  }
}
