package io.mycelium.node.problem;

import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.actors.schedule.ScheduleReply;
import io.mycelium.actors.schedule.ScheduleRuns;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.machine.settings.ProblemTimes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the problems of schedules and jobs.
 *
 * @param limit how long work may be held up
 */
public record WorkProblems(Duration limit) {
  private static final Duration SILENCE_GRACE = Duration.ofMinutes(1);

  /** The problem of a schedule. One that is paused has none. */
  public Optional<Finding> of(
      String name, ScheduleReply.Description schedule, History<ScheduleEvent> history) {
    ScheduleState state = schedule.state();
    if (state.paused()) {
      return Optional.empty();
    }
    Function<String, Finding> finding =
        says ->
            Finding.of(
                    ProblemCode.SCHEDULE_FAILING,
                    "schedule/" + name,
                    says,
                    "'mycelium describe schedule %s' gives the reason; fix the cause and run 'mycelium schedule trigger %s', or pause the schedule"
                        .formatted(name, name))
                .of(state.rule().plan().template().loads().getFirst().component());
    // In a state that 0.4.0 has stored, skipped runs may have pushed out the one that failed.
    Optional<ScheduleRuns.Past> last = state.runs().lastEnded();
    if (last.map(run -> run.outcome().equals("failed")).orElse(!state.runs().past().isEmpty())) {
      Optional<Instant> start = history.start("failure", WorkProblems::failedRun);
      if (last.isPresent() || start.isPresent()) {
        return Optional.of(finding.apply("its last run has failed").since(start));
      }
    }
    return schedule.delay().isEmpty()
        ? Optional.empty()
        : Optional.of(finding.apply("a run that is due can't start").after(limit));
  }

  private static Onsets.Mark failedRun(ScheduleEvent event) {
    return switch (event) {
      case ScheduleEvent.RunEnded run -> run.succeeded() ? Onsets.Mark.CURE : Onsets.Mark.FAULT;
      case ScheduleEvent.Removed _ -> Onsets.Mark.CURE;
      default -> Onsets.Mark.NONE;
    };
  }

  /** The problem of a job that ended at a time. */
  public static Optional<Finding> ofEnded(String name, JobState job, Instant ended) {
    return job.status() != JobState.Status.FAILED
        ? Optional.empty()
        : Optional.of(
            ofJob(
                    name,
                    job,
                    job.tally(),
                    "run 'mycelium job retry %s', or %s"
                        .formatted(name, ProblemTimes.accepting(ended)))
                .since(ended));
  }

  /** The problem of an open job. {@link TaskProblems} finds those whose tasks are held up. */
  public Optional<Finding> ofOpen(
      String name, JobReply.Description job, History<JobEvent> history) {
    JobState state = job.state();
    if (!state.isOpen()) {
      return Optional.empty();
    }
    Function<String, Finding> finding =
        says ->
            ofJob(
                name, state, says, "correct that, or run 'mycelium job cancel %s'".formatted(name));
    if (Objects.requireNonNullElse(job.blocked(), !job.delay().isEmpty())) {
      return Optional.of(
          finding.apply("its next items can't start").since(history.lastEvent()).after(limit));
    }
    if (state.cancelledBy() != null) {
      return Optional.empty();
    }
    if (state.failed() > 0) {
      return Optional.of(
          finding
              .apply("it goes on, but so far " + state.tally())
              .since(history.start("failure", WorkProblems::failedItem))
              .after(limit));
    }
    // A retry also resumes a cancelled job, which has not failed.
    if (state.retriedBy() == null || lastOf(JobEvent.CancelRequested.class, history).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        ofJob(name, state, "it has failed, and its retry has not ended", "wait for the retry")
            .since(lastOf(JobEvent.Ended.class, history)));
  }

  private static Optional<Instant> lastOf(
      Class<? extends JobEvent> type, History<JobEvent> history) {
    return history.start(
        type.getName(), event -> type.isInstance(event) ? Onsets.Mark.FIRST : Onsets.Mark.NONE);
  }

  private static Onsets.Mark failedItem(JobEvent event) {
    return event instanceof JobEvent.ItemsEnded ended && !ended.failed().isEmpty()
        ? Onsets.Mark.FAULT
        : Onsets.Mark.NONE;
  }

  private static Finding ofJob(String name, JobState job, String says, String then) {
    return Finding.of(
            ProblemCode.JOB_FAILED,
            "job/" + name,
            says,
            "'mycelium describe job %s' gives the reasons; %s".formatted(name, then))
        .of(job.plan().template().loads().getFirst().component());
  }

  /** Work whose entity does not answer. A problem that it had before goes on. */
  public static List<Finding> silent(ProblemCode code, String kind, String name) {
    return List.of(
        Finding.unresolved(ProblemCode.UPDATE_FAILED, kind + "/" + name),
        Finding.of(
                code,
                kind + "/" + name,
                "its state is unknown, because its entity does not answer",
                "look for its name in node.log of the members, and restart the one that reports it")
            .after(SILENCE_GRACE));
  }
}
