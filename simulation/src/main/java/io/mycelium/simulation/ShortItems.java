package io.mycelium.simulation;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobCommand;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/** Submits jobs whose items are so short that they travel in groups, and cancels some. */
record ShortItems(World world) {
  private static final int ITEMS = 48;
  private static final Submitter USER = new Submitter("user", "ADMIN", "first");
  private static final Work WORK = Workload.work("run-20", Work.MAX_TIME_LIMIT);

  void submit(Step step) {
    String job = Workload.idOf(step);
    JobPlan plan =
        step.action() == Action.REUSING_JOB
            ? plan(SignedReleases.STEP).withRecipe(Reuse.recipe(WORK))
            : plan(new ComponentId(step.subject()));
    tell(job, to -> new JobCommand.Submit(plan, USER, to), () -> disturb(job, step));
  }

  private static JobPlan plan(ComponentId component) {
    return new JobPlan(
        new NetworkTask.RunComponent(component, VersionRange.ANY, WORK),
        List.of(new JobPlan.Page(Envelope.GENESIS, ITEMS, 0)),
        0);
  }

  private void disturb(String job, Step step) {
    if (step.number() == 1) {
      world.time.afterMs(
          step.forMs() % 3_000, () -> tell(job, to -> new JobCommand.Cancel(USER, to), () -> {}));
    }
    if (step.action() == Action.SHORT_JOB) {
      cancelAndRetry(job, (int) (step.forMs() % ITEMS), step);
    }
  }

  /** Cancels an item as soon as its task exists, and retries it while or after the job runs. */
  private void cancelAndRetry(String job, int item, Step step) {
    String task = new JobName(job).task(item).value();
    if (!world.journal.tasks.states.containsKey(task)) {
      if (world.journal.jobs.open.contains(job)) {
        world.time.afterMs(20, () -> cancelAndRetry(job, item, step));
      }
      return;
    }
    Cause retry = new Cause("user", "retry", null, "item");
    world.clients.<TaskCommand, TaskReply>ask(
        TaskActor.KEY,
        task,
        to -> new TaskCommand.Cancel(Workload.CAUSE, to),
        _ ->
            world.time.afterMs(
                step.forMs() % 2_000,
                () -> tell(job, to -> new JobCommand.RetryItem(item, retry, to), () -> {})));
  }

  private void tell(String job, Function<ActorRef<JobReply>, JobCommand> command, Runnable then) {
    world.clients.ask(JobActor.KEY, job, command, _ -> then.run());
  }
}
