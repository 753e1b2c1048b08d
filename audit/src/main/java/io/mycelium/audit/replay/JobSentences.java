package io.mycelium.audit.replay;

import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.audit.replay.History.Recorded;
import java.util.stream.Collectors;

/** Puts the events of jobs and schedules in words. */
final class JobSentences {
  private static final int MAX_FAILURES = 5;

  private JobSentences() {}

  static String of(JobName name, Recorded<JobEvent, JobState> recorded) {
    String who = Sentences.who(recorded.envelope().cause());
    return switch (recorded.event()) {
      case JobEvent.Submitted(var plan, _, _) ->
          "%s submitted job %s: %s%s."
              .formatted(who, name, work(plan), plan.recipe() == null ? "" : ", with reuse");
      case JobEvent.ItemsEnded(_, var failed, _, _) ->
          failed.stream()
                  .limit(MAX_FAILURES)
                  .map(
                      each ->
                          "%s did not succeed: %s."
                              .formatted(
                                  item(name, recorded.before().plan(), each.item()), each.reason()))
                  .collect(Collectors.joining(" "))
              + (failed.size() > MAX_FAILURES
                  ? " Nor did %d more.".formatted(failed.size() - MAX_FAILURES)
                  : "");
      case JobEvent.Resized(int width) ->
          "Job %s went on with %d items at a time.".formatted(name, width);
      case JobEvent.CancelRequested _ -> "%s cancelled job %s.".formatted(who, name);
      case JobEvent.Ended() -> "Job %s ended: %s.".formatted(name, recorded.before().tally());
      case JobEvent.ItemRetried(int item, _) ->
          "%s retried task %s.".formatted(who, name.task(item));
      case JobEvent.Retried _ ->
          "%s retried the items of job %s that had not succeeded.".formatted(who, name);
    };
  }

  static String of(ScheduleName name, Recorded<ScheduleEvent, ScheduleState> recorded) {
    String who = Sentences.who(recorded.envelope().cause());
    return switch (recorded.event()) {
      case ScheduleEvent.RuleSet(var rule, _, _) ->
          "%s %s schedule %s at '%s' in %s: %s."
              .formatted(
                  who,
                  recorded.before().set() == null ? "added" : "replaced",
                  name,
                  rule.cron(),
                  rule.timeZone(),
                  work(rule.plan()));
      case ScheduleEvent.RunDue(var run, var due) -> "Run %s was due at %s.".formatted(run, due);
      case ScheduleEvent.Triggered(var run, _) -> "%s triggered run %s.".formatted(who, run);
      case ScheduleEvent.RunsSkipped(var run, _, var reason) ->
          "Run %s was skipped: %s.".formatted(run, reason);
      case ScheduleEvent.RunEnded(var run, boolean succeeded, var reason) ->
          "Run %s %s.".formatted(run, succeeded ? "succeeded" : "failed: " + reason);
      case ScheduleEvent.Rewound(var time) ->
          "The clock went back, and schedule %s continued from %s.".formatted(name, time);
      case ScheduleEvent.Paused() -> "%s paused schedule %s.".formatted(who, name);
      case ScheduleEvent.Resumed _ -> "%s resumed schedule %s.".formatted(who, name);
      case ScheduleEvent.Removed() -> "%s removed schedule %s.".formatted(who, name);
    };
  }

  /** The tasks of a job that reuses work are not named after its items. */
  private static String item(JobName name, JobPlan plan, int item) {
    return plan.recipe() == null
        ? "Task " + name.task(item)
        : "Item %d of job %s".formatted(item + 1, name);
  }

  private static String work(JobPlan plan) {
    return "operation '%s' of %s%s"
        .formatted(
            plan.template().work().operation(),
            plan.template().loads().getFirst().component(),
            plan.pages().isEmpty()
                ? ""
                : " for %d items%s"
                    .formatted(
                        plan.items(),
                        plan.followsFleet() ? "" : ", %d at a time".formatted(plan.parallel())));
  }
}
