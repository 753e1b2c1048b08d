package io.mycelium.node.api.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.ViewsApi.OwnerFacts;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.persistence.JournalReader;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The work that has submitted a task, by the cause of its submission. */
public final class TaskOwners {
  private TaskOwners() {}

  /** The owners, the nearest first; none if the journal lacks the submission. */
  public static List<Resource> read(JournalReader journal, TaskId task, Principal caller) {
    return EntityClient.reading(() -> journal.events(TaskLine.ID_PREFIX + task, 1, 1, 1)).stream()
        .flatMap(first -> of(task, first.envelope().cause(), caller.components().isEmpty()))
        .map(owner -> Resource.of(owner.owner(), owner))
        .toList();
  }

  /**
   * @param seesAll whether the caller may learn of other components' work, which can own a step or
   *     a submitted task
   */
  static Stream<OwnerFacts> of(TaskId task, Cause submission, boolean seesAll) {
    return switch (TaskOrigin.of(task, submission)) {
      case TaskOrigin.OfJob item -> job(item.job());
      case TaskOrigin.ScheduledRun run -> one(ResourceKind.SCHEDULES, run.schedule());
      case TaskOrigin.Replica replica -> one(ResourceKind.SERVICES, replica.service());
      case TaskOrigin.Resident resident -> one(ResourceKind.RESIDENTS, resident.resident());
      case TaskOrigin.Step _, TaskOrigin.Direct _ ->
          seesAll ? starter(task, submission) : Stream.empty();
    };
  }

  private static Stream<OwnerFacts> starter(TaskId task, Cause submission) {
    return TaskOrigin.Step.starter(submission)
        .or(() -> Optional.ofNullable(submission.task()).map(TaskId::value))
        .filter(starter -> !starter.equals(task.value()))
        .stream()
        .flatMap(
            starter ->
                TaskOrigin.claimedBy(starter, TaskOrigin.OfJob.class).isPresent()
                    ? one(ResourceKind.TASKS, starter)
                    : TaskOrigin.OfJob.nameIn(starter)
                        .map(TaskOwners::job)
                        .orElseGet(() -> one(ResourceKind.TASKS, starter)));
  }

  private static Stream<OwnerFacts> job(String name) {
    return Stream.concat(
        one(ResourceKind.JOBS, name),
        TaskOrigin.ScheduledRun.ofJob(name).stream()
            .flatMap(run -> one(ResourceKind.SCHEDULES, run.schedule())));
  }

  private static Stream<OwnerFacts> one(ResourceKind kind, String name) {
    return Stream.of(new OwnerFacts(kind.path(), name));
  }
}
