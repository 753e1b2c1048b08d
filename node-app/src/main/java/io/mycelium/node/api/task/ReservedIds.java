package io.mycelium.node.api.task;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentCommand;
import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.actors.service.ServiceReply;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.node.api.entity.EntityClient;
import java.util.Optional;

/** Finds the existing work that has a claim to a task id. Calls block. */
public record ReservedIds(EntityClient asking) {
  /** Refuses an id that other work would take for its own task. */
  public Optional<Outcome> refusal(TaskId task) {
    Optional<String> reservedFor =
        switch (TaskOrigin.claimedBy(task)) {
          // A service or a resident goes on with its next number.
          case TaskOrigin.Direct _, TaskOrigin.Endless _ -> Optional.empty();
          case TaskOrigin.Step _ -> Optional.of("work that is reused");
          case TaskOrigin.ScheduledRun run ->
              asking
                  .names(ScheduleActor.KEY)
                  .first(run.schedule())
                  .map(_ -> "the runs of schedule " + run.schedule());
          case TaskOrigin.OfJob id ->
              new BatchedItems(asking)
                  .planOf(id)
                  .filter(plan -> JobName.isReserved(id, plan))
                  .map(_ -> "the items of job " + id.job());
        };
    return reservedFor.map(
        owner ->
            new Outcome.Refused(
                Outcome.Reason.CONFLICT,
                "task id '%s' is reserved for %s; choose another id".formatted(task, owner)));
  }

  /** The kind of the owner, if that is a resident or a service that exists. */
  public Optional<String> endlessOwner(TaskOrigin origin) {
    if (origin instanceof TaskOrigin.Resident(String name, _)
        && asking.untilAnswered(ResidentActor.KEY, name, ResidentCommand.Describe::new)
            instanceof ResidentReply.Description) {
      return Optional.of("resident");
    }
    if (origin instanceof TaskOrigin.Replica(String name, _)
        && asking.untilAnswered(ServiceCommand.KEY, name, ServiceCommand.Describe::new)
            instanceof ServiceReply.Description) {
      return Optional.of("service");
    }
    return Optional.empty();
  }
}
