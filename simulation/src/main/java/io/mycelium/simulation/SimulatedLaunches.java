package io.mycelium.simulation;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/** The requests of the node's {@code Launches}, without its blocking calls and its admission. */
record SimulatedLaunches(NodeProcess process) {
  CompletableFuture<Launch> item(TaskId task, JobState job) {
    Cause cause = job.submitter().cause("job");
    if (job.cancelledBy() != null) {
      return ask(task.value(), to -> new TaskCommand.Withdraw(job.plan().template(), cause, to))
          .thenApply(reply -> Launch.of((TaskReply.Description) reply));
    }
    return ask(task.value(), to -> new TaskCommand.Submit(job.plan().template(), cause, to))
        .thenCompose(
            reply ->
                job.retriedBy() != null
                        && reply instanceof TaskReply.Accepted known
                        && (known.phase() == TaskReply.Phase.FAILED
                            || known.phase() == TaskReply.Phase.CANCELLED)
                    ? ask(task.value(), to -> new TaskCommand.Retry(cause, to))
                    : CompletableFuture.completedFuture(reply))
        .thenApply(_ -> Launch.OPEN);
  }

  CompletableFuture<Launch> run(ScheduleState schedule, String run) {
    Cause cause = schedule.owner().cause("schedule");
    return ask(run, TaskCommand.Describe::new)
        .thenCompose(
            reply ->
                reply instanceof TaskReply.Description known
                    ? CompletableFuture.completedFuture(Launch.of(known))
                    : ask(
                            run,
                            to ->
                                new TaskCommand.Submit(
                                    schedule.rule().plan().template(), cause, to))
                        .thenApply(_ -> Launch.OPEN));
  }

  private CompletableFuture<TaskReply> ask(
      String task, Function<ActorRef<TaskReply>, TaskCommand> command) {
    return process.ask(TaskActor.KEY, task, command, Duration.ofSeconds(5));
  }
}
