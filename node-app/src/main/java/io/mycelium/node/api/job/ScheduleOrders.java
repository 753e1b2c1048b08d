package io.mycelium.node.api.job;

import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.schedule.CronLine;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleCommand;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.schedule.ScheduleReply;
import io.mycelium.actors.schedule.ScheduleRule;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.api.TaskId;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.FleetFileApi;
import io.mycelium.fleet.routes.JobsApi.JobBody;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.fleet.routes.SchedulesApi.RemovedScheduleFacts;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleBody;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleRunFacts;
import io.mycelium.node.api.entity.KindRefusals;
import io.mycelium.node.content.PlanKeys;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** Admits the requests for schedules, and sends them to the entities. */
public record ScheduleOrders(JobPlans plans, Launches launches, ScheduleQueries schedules) {
  public static final int MAX_SCHEDULES = FleetFileApi.MAX_SCHEDULES;

  /**
   * The rule of a request. Only items that the request itself has are stored.
   *
   * @param repeats whether the request may be the one that has set the present rule
   */
  public ScheduleRule rule(ScheduleBody body, Submitter by, boolean repeats) {
    ScheduleName name = new ScheduleName(body.name());
    CronLine line = CronLine.parse(body.cron(), body.timeZone());
    // The plan's own check of the value would advise another form of the time.
    TaskTemplate task = body.task();
    if (task != null
        && task.options().get(TaskOptionTable.AT.name()) instanceof TextNode at
        && !at.asText().isEmpty()) {
      throw takesNoTime();
    }
    JobPlan stored =
        repeats
            ? schedules.find(name).map(known -> known.state().rule().plan()).orElse(null)
            : null;
    ScheduleRule rule =
        new ScheduleRule(
            line.text(),
            line.timeZone(),
            choice("overlap", body.overlap(), ScheduleRule.Overlap.values()),
            choice("missed", body.missed(), ScheduleRule.Missed.values()),
            DefaultWidth.applied(
                plans.plan(
                    new JobBody(
                        name.value(),
                        body.task(),
                        body.parallel(),
                        body.items(),
                        body.pages(),
                        body.webhook(),
                        null),
                    by),
                stored));
    Scheduling options = rule.plan().template().work().options();
    if (!options.equals(options.immediate())) {
      throw takesNoTime();
    }
    if (options.reuse() != null && rule.plan().pages().isEmpty()) {
      throw new IllegalArgumentException(
          "a schedule takes the option reuse only for a job; add --each, --each-line or --each-row, or leave it out");
    }
    return rule;
  }

  private static IllegalArgumentException takesNoTime() {
    return new IllegalArgumentException(
        "a schedule takes no option 'at' or 'after', because its cron line says when it runs; leave them out");
  }

  /** Refuses a rule as {@link #add} would, but adds nothing. */
  public void check(ScheduleName name, ScheduleRule rule, Submitter by) {
    var _ = launches.admission().checked(nextTask(name, rule), rule.plan(), by, _ -> true);
  }

  /** Adds or replaces a schedule. */
  public Resource add(ScheduleBody body, Submitter by) {
    return FileClaims.during(() -> admitAndAdd(body, by));
  }

  private Resource admitAndAdd(ScheduleBody body, Submitter by) {
    ScheduleName name = new ScheduleName(body.name());
    ScheduleRule rule = rule(body, by, !body.replace());
    plans.requireWebhook(rule.plan());
    KindRefusals.requireRoom(
        ResourceKind.SCHEDULES, schedules.names().open(), name.value(), MAX_SCHEDULES);
    var _ = launches.admission().admit(nextTask(name, rule), rule.plan(), by, _ -> true);
    ScheduleRule stored =
        new ScheduleRule(
            rule.cron(),
            rule.timeZone(),
            rule.overlap(),
            rule.missed(),
            stored(name, rule.plan(), body.replace()));
    return schedules.shown(
        name, order(name, replyTo -> new ScheduleCommand.Add(stored, body.replace(), by, replyTo)));
  }

  /** Equal content keeps its form, except that a replacement may make plain content erasable. */
  private JobPlan stored(ScheduleName name, JobPlan asked, boolean replaces) {
    Optional<JobPlan> before = schedules.find(name).map(known -> known.state().rule().plan());
    return before
        .filter(plan -> plan.isErasable() || !replaces)
        .flatMap(plan -> plans.repeated(asked, plan))
        .orElseGet(() -> plans.stored(PlanKeys.owner(name), asked, before.orElse(null)));
  }

  public Resource pause(ScheduleName name, boolean paused, Submitter by) {
    ScheduleRule rule = require(name);
    if (!paused) {
      requireAllowed(name, rule, by);
    }
    Cause cause = by.cause(paused ? "pause-schedule" : "resume-schedule");
    return schedules.shown(
        name, order(name, replyTo -> new ScheduleCommand.Pause(paused, cause, replyTo)));
  }

  /** Adds a run now. */
  public Resource trigger(ScheduleName name, Submitter by) {
    requireAllowed(name, require(name), by);
    ScheduleState state =
        order(name, replyTo -> new ScheduleCommand.Trigger(by.cause("trigger-schedule"), replyTo))
            .state();
    String run = state.runs().triggeredBy(by.trace()).orElseThrow();
    if (state.runs().open().contains(run) && !state.active().contains(run)) {
      return Resource.of(
          run,
          new ScheduleRunFacts(
              run, "queued", "run %s has not ended".formatted(state.active().getFirst())));
    }
    // The entity launches the run too; this way its task or job exists when the caller asks for it.
    Launch launch =
        state.active().contains(run)
            ? launches.run(state, run)
            : launches.status(run).orElse(Launch.failed("it was refused"));
    String status =
        switch (launch.status()) {
          case DELAYED -> "queued";
          case OPEN -> "running";
          case SUCCEEDED -> "succeeded";
          case FAILED -> "failed";
        };
    return Resource.of(run, new ScheduleRunFacts(run, status, launch.reason()));
  }

  public Resource remove(ScheduleName name, Submitter by) {
    var _ = require(name);
    var _ =
        schedules
            .asking()
            .<ScheduleCommand, ScheduleReply>order(
                ScheduleActor.KEY,
                name.value(),
                replyTo -> new ScheduleCommand.Remove(by.cause("remove-schedule"), replyTo));
    return Resource.of(name.value(), new RemovedScheduleFacts(name.value(), "removed"));
  }

  /** Runs have the owner's identity, so the caller must be allowed to submit the same task. */
  private void requireAllowed(ScheduleName name, ScheduleRule rule, Submitter by) {
    launches.admission().requireAllowed(nextTask(name, rule), rule.plan().template(), by);
  }

  private TaskId nextTask(ScheduleName name, ScheduleRule rule) {
    return Launches.firstTask(
        rule.plan(), name.run(rule.times().after(schedules.clock().instant())));
  }

  private ScheduleRule require(ScheduleName name) {
    return schedules
        .find(name)
        .orElseThrow(() -> KindRefusals.missing(ResourceKind.SCHEDULES, name))
        .state()
        .rule();
  }

  private ScheduleReply.Description order(
      ScheduleName name, Function<ActorRef<ScheduleReply>, ScheduleCommand> command) {
    return switch (schedules.asking().order(ScheduleActor.KEY, name.value(), command)) {
      case ScheduleReply.Description schedule -> schedule;
      case ScheduleReply.Refused(String text) -> throw new ApiException(ApiError.CONFLICT, text);
      case ScheduleReply.Unknown() -> throw KindRefusals.missing(ResourceKind.SCHEDULES, name);
    };
  }

  private static <E extends Enum<E>> E choice(String field, String text, E[] choices) {
    return Stream.of(choices)
        .filter(each -> each.name().equalsIgnoreCase(text))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "%s '%s' is none of %s"
                        .formatted(
                            field,
                            text,
                            Stream.of(choices)
                                .map(ScheduleQueries::text)
                                .collect(Collectors.joining(", ")))));
  }
}
