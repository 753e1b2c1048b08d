package io.mycelium.node.api.task;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.task.PredecessorDecisions;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.option.TaskOption;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.node.api.entity.EntityClient;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that the fleet has what new work refers to: its options, files and predecessors. */
public record TaskPrerequisites(EntityClient asking, InputFiles inputs, VersionGate gate) {

  /** Why the work can't be accepted; empty if it can. Blocks, and renews its files' retention. */
  public Optional<Outcome> refusal(TaskId task, Work work) {
    return refusalOfOptions(work).or(() -> refusalOfInputs(task, work, false));
  }

  /** Refuses an option of the work while some node is older than it is. */
  private Optional<Outcome> refusalOfOptions(Work work) {
    return TaskOptionTable.all().stream()
        .flatMap(option -> refusalOf(option, work).stream())
        .findFirst();
  }

  private Optional<Outcome> refusalOf(TaskOption<?> option, Work work) {
    return option
        .feature(work)
        .flatMap(feature -> gate.refusal("a task with the option " + option.name(), feature));
  }

  /** The same for a retry, whose work has the files of the predecessors that it has heard of. */
  public Optional<Outcome> refusalOfRetry(TaskId task, Work work) {
    return refusalOfInputs(task, work, true);
  }

  /** Refuses work that is bound to a node which has never started. */
  public Optional<Outcome> refusalOfNode(Work work) {
    NodeId node = work.requirements().node();
    if (node == null) {
      return Optional.empty();
    }
    NodeDescription known =
        asking.untilAnswered(NodeActor.KEY, node.value(), NodeCommand.Describe::new);
    return known.state().incarnation() > 0
        ? Optional.empty()
        : refused(
            Outcome.Reason.INVALID,
            "there is no node '%s'; 'mycelium get nodes' lists them".formatted(node.shortForm()));
  }

  /** A predecessor must exist before its dependant does, which rules out cycles. */
  private Optional<Outcome> refusalOfInputs(TaskId task, Work work, boolean again) {
    String job = work.options().afterJob();
    if (job != null && !asking.names(JobActor.KEY).has(job)) {
      return refused(
          Outcome.Reason.NOT_FOUND,
          "option after-job: there is no job '%s'; submit it first, or take a name from 'mycelium get jobs'"
              .formatted(job));
    }
    Work known = work;
    for (TaskId id : work.options().after()) {
      if (id.equals(task)) {
        return refused(
            Outcome.Reason.INVALID,
            "option after forms a cycle: task %s would wait for itself; name another task"
                .formatted(task));
      }
      if (!(asking.untilAnswered(TaskActor.KEY, id.value(), TaskCommand.Describe::new)
          instanceof TaskReply.Description predecessor)) {
        return new BatchedItems(asking)
            .refusal(id)
            .or(
                () ->
                    refused(
                        Outcome.Reason.NOT_FOUND,
                        "option after: there is no task '%s'; submit it first, or take a whole id from 'mycelium get tasks'"
                            .formatted(id)));
      }
      if (predecessor.body().work().options().batch() != null) {
        return refused(
            Outcome.Reason.CONFLICT,
            "option after: task %s is a batch, which succeeds even if its items fail; use --after-job"
                .formatted(id));
      }
      // An archive takes a predecessor only after its dependants have stored its outputs.
      if (predecessor.phase() == TaskReply.Phase.SUCCEEDED
          && !(again && predecessor.past() == null)) {
        try {
          List<TaskFile> added = PredecessorDecisions.inputs(known, predecessor);
          known = known.withFiles(Stream.concat(known.files().stream(), added.stream()).toList());
        } catch (IllegalArgumentException e) {
          return refused(Outcome.Reason.CONFLICT, String.valueOf(e.getMessage()));
        }
      }
    }
    return inputs.refusal(known.files());
  }

  private static Optional<Outcome> refused(Outcome.Reason reason, String message) {
    return Optional.of(new Outcome.Refused(reason, message));
  }
}
