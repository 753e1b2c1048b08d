package io.mycelium.simulation;

import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.node.api.job.LaunchRules;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Carries out the steps of the node's {@link LaunchRules}, without blocking. */
final class SimulatedLaunches {
  /** The policy, which is not simulated, can't be asked about one of so many items. */
  private static final int UNAVAILABLE_EVERY = 7;

  private final LaunchRules rules = new LaunchRules(_ -> true);
  private final NodeProcess process;
  private int admissions;

  SimulatedLaunches(NodeProcess process) {
    this.process = process;
  }

  CompletableFuture<Launch> item(TaskId task, JobState job) {
    NetworkTask body = job.plan().template();
    return follow(rules.item(task, job, () -> body, () -> admitted(body)));
  }

  private NetworkTask admitted(NetworkTask body) {
    admissions++;
    if (admissions % UNAVAILABLE_EVERY == 0) {
      throw new ApiException(ApiError.UNAVAILABLE, "the policy can't be read");
    }
    return body;
  }

  CompletableFuture<Launch> run(ScheduleState schedule, String run) {
    TaskId task = new TaskId(run);
    Submitter by = new Submitter(schedule.owner().name(), schedule.owner().role(), run);
    JobPlan plan = schedule.rule().plan();
    return follow(
        LaunchRules.run(task, () -> rules.submitRun(task, by, plan.template(), plan.isErasable())));
  }

  private CompletableFuture<Launch> follow(LaunchRules.Step step) {
    return switch (step) {
      case LaunchRules.Done(Launch launch) -> CompletableFuture.completedFuture(launch);
      case LaunchRules.Ask(TaskId task, var command, var next) ->
          process
              .ask(TaskActor.KEY, task.value(), command, Duration.ofSeconds(5))
              .thenCompose(reply -> follow(next.apply(reply)));
    };
  }
}
