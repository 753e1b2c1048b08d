package io.mycelium.node.api.live;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.extension.Extensions;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.PinOrder;
import io.mycelium.fleet.api.PolicyOrder;
import io.mycelium.fleet.api.PreheatOrder;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.RolloutOrder;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.node.api.DrainOrder;
import io.mycelium.node.api.FleetCommands;
import io.mycelium.node.api.ResidentOrder;
import io.mycelium.node.api.bundle.PreheatOrders;
import io.mycelium.node.api.drain.NodeDrains;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.KnownLog;
import io.mycelium.node.api.job.JobAdmission;
import io.mycelium.node.api.node.MoveOrders;
import io.mycelium.node.api.release.ReleaseOrders;
import io.mycelium.node.api.release.RolloutOrders;
import io.mycelium.node.api.release.StatementOrders;
import io.mycelium.node.api.reuse.SharedTasks;
import io.mycelium.node.api.service.ResidentOrders;
import io.mycelium.node.api.task.BatchedItems;
import io.mycelium.node.api.task.CommandRights;
import io.mycelium.node.api.task.InputFiles;
import io.mycelium.node.api.task.ItemRetries;
import io.mycelium.node.api.task.NeededResidents;
import io.mycelium.node.api.task.ReservedIds;
import io.mycelium.node.api.task.SubmissionPace;
import io.mycelium.node.api.task.TaskAdmission;
import io.mycelium.node.api.task.TaskBodies;
import io.mycelium.node.api.task.TaskPrerequisites;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;

/** Implements the API's commands by sending them to the entities. */
final class ActorFleetCommands implements FleetCommands {
  private static final Duration ASK_AGAIN = Duration.ofMillis(200);

  private final EntityClient asking;
  private final ComponentRegistry registry;
  private final StatementOrders statements;
  private final ReleaseOrders releases;
  private final RolloutOrders rollouts;
  private final PreheatOrders preheats;
  private final ResidentOrders residents;
  private final TaskAdmission admission;
  private final SubmissionPace pace;
  private final TaskPrerequisites prerequisites;
  private final ItemRetries items;
  private final NeededResidents needed;
  private final NodeDrains drains;
  private final SharedTasks shared;
  private final Predicate<TaskId> hasSteps;
  private final BooleanSupplier erasable;

  ActorFleetCommands(
      EntityClient asking,
      ComponentRegistry registry,
      StatementOrders statements,
      RolloutOrders rollouts,
      PreheatOrders preheats,
      ResidentOrders residents,
      TaskAdmission admission,
      SubmissionPace pace,
      InputFiles inputs,
      VersionGate gate,
      BooleanSupplier erasable,
      MoveOrders moves,
      SharedTasks shared,
      Predicate<TaskId> hasSteps) {
    this.hasSteps = hasSteps;
    this.shared = shared;
    this.erasable = erasable;
    this.asking = asking;
    this.registry = registry;
    this.statements = statements;
    this.releases = new ReleaseOrders(asking);
    this.rollouts = rollouts;
    this.preheats = preheats;
    this.residents = residents;
    this.admission = admission;
    this.pace = pace;
    this.prerequisites = new TaskPrerequisites(asking, inputs, gate);
    this.items = new ItemRetries(asking, gate);
    this.needed =
        new NeededResidents(
            new NeededResidents.Residents(residents::describe, residents::list, this::addResident),
            MoveOrders.CLOCK);
    this.drains = moves.drains(this);
  }

  private static Cause cause(Principal who, String command) {
    return new Cause(who.name(), command, null, UUID.randomUUID().toString());
  }

  private static Outcome refused(Outcome.Reason reason, String message) {
    return new Outcome.Refused(reason, message);
  }

  private static Outcome unavailable(UnavailableException e) {
    return refused(Outcome.Reason.UNAVAILABLE, String.valueOf(e.getMessage()));
  }

  @Override
  public Outcome release(byte[] statement, Principal who) {
    return statements.append(statement, cause(who, "release"));
  }

  @Override
  public Outcome submit(TaskSubmission task, Principal who) {
    NetworkTask body;
    try {
      body = TaskBodies.of(task);
    } catch (IllegalArgumentException e) {
      return refused(Outcome.Reason.INVALID, String.valueOf(e.getMessage()));
    }
    if (body instanceof NetworkTask.RunComponent(var component, var asked, var work)) {
      var range = ComponentVersionRegistry.of(registry.log()).rangeForTask(component, asked);
      body = new NetworkTask.RunComponent(component, range, work);
    }
    Cause cause =
        task.traceparent().isEmpty()
            ? cause(who, "submit")
            : new Cause(who.name(), "submit", null, task.traceparent());
    return accept(task.id(), body, cause, who, reply -> repeated(task, reply, cause));
  }

  @Override
  public Optional<Runnable> delayOf(TaskSubmission task) {
    return pace.delay(task.component());
  }

  /** Admits and submits a task; {@code finish} may replace the reply of its entity. */
  private Outcome accept(
      TaskId task, NetworkTask body, Cause cause, Principal who, UnaryOperator<TaskReply> finish) {
    return FileClaims.during(() -> admitAndSubmit(task, body, cause, who, finish));
  }

  private Outcome admitAndSubmit(
      TaskId task, NetworkTask body, Cause cause, Principal who, UnaryOperator<TaskReply> finish) {
    if (body.work().options().batch() != null) {
      return refused(Outcome.Reason.INVALID, JobAdmission.NO_BATCH);
    }
    try {
      Optional<Outcome> denied =
          prerequisites.refusalOfNode(body.work()).or(() -> admit(task, body, who));
      if (denied.isPresent()) {
        return denied.get();
      }
      if (body.work().options().reuse() != null) {
        return body instanceof NetworkTask.RunComponent
            ? prerequisites
                .refusal(task, body.work())
                .orElseGet(() -> shared.submit(task, body, who, erasable.getAsBoolean()))
            : refused(
                Outcome.Reason.INVALID,
                "the option reuse needs the kind run-component; leave it out");
      }
      TaskReply reply = submit(task, body, cause);
      long tries = KnownLog.LIMIT.dividedBy(ASK_AGAIN);
      // The task's entity may be on a node whose release log does not have this release yet.
      while (isUnreleased(reply) && isReleasedHere(body) && tries-- > 0) {
        Deadline.pause(ASK_AGAIN);
        reply = submit(task, body, cause);
      }
      if (isBehind(reply, body)) {
        return behind(task);
      }
      return outcome(task, finish.apply(reply));
    } catch (UnavailableException e) {
      return unavailable(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return refused(Outcome.Reason.UNAVAILABLE, "interrupted");
    }
  }

  private Optional<Outcome> admit(TaskId task, NetworkTask body, Principal who) {
    return admission
        .refusalOfOwn(task, body, who)
        .or(() -> refusalOfNewTask(task, body))
        .or(() -> addResidents(body, who));
  }

  /** A repeated submission is answered by its task, also after its files have expired. */
  private Optional<Outcome> refusalOfNewTask(TaskId task, NetworkTask body) {
    Optional<Outcome> refusal =
        new ReservedIds(asking).refusal(task).or(() -> prerequisites.refusal(task, body.work()));
    return refusal.isPresent() && describe(task).isEmpty() ? refusal : Optional.empty();
  }

  private Optional<TaskReply.Description> describe(TaskId task) {
    return asking.untilAnswered(TaskActor.KEY, task.value(), TaskCommand.Describe::new)
            instanceof TaskReply.Description known
        ? Optional.of(known)
        : Optional.empty();
  }

  /** Adds the residents that a task needs; returns the refusal if that is not possible. */
  private Optional<Outcome> addResidents(NetworkTask body, Principal who) {
    ComponentId component = body.loads().getFirst().component();
    // The release may have been published a moment ago, through another node.
    if (registry.log().releases(component).isEmpty()) {
      var _ = KnownLog.await(registry, asking);
    }
    return Extensions.of(registry.log(), component)
        .flatMap(extension -> needed.ensure(extension, body.work().operation(), who));
  }

  private Optional<Outcome> prepareRetry(TaskId task, Principal who) {
    return describe(task)
        .filter(
            known ->
                known.phase() == TaskReply.Phase.FAILED
                    || known.phase() == TaskReply.Phase.CANCELLED)
        .map(TaskReply.Description::body)
        .flatMap(
            body ->
                prerequisites.refusalOfRetry(task, body.work()).or(() -> addResidents(body, who)));
  }

  /** Resubmits a repeated request for any version with the pre-release that the task stored. */
  private TaskReply repeated(TaskSubmission task, TaskReply reply, Cause cause) {
    if (reply instanceof TaskReply.Refused refused
        && refused.reason() == TaskReply.Reason.OTHER_BODY
        && TaskBodies.of(task) instanceof NetworkTask.RunComponent asked
        && asked.range().equals(VersionRange.ANY)
        && asking.untilAnswered(TaskActor.KEY, task.id().value(), TaskCommand.Describe::new)
            instanceof TaskReply.Description known
        && known.body() instanceof NetworkTask.RunComponent stored
        && TaskBodies.isOnePreRelease(stored.range())) {
      return submit(
          task.id(),
          new NetworkTask.RunComponent(asked.component(), stored.range(), asked.work()),
          cause);
    }
    return reply;
  }

  private TaskReply submit(TaskId task, NetworkTask body, Cause cause) {
    return asking.order(
        TaskActor.KEY,
        task.value(),
        (ActorRef<TaskReply> replyTo) ->
            new TaskCommand.Submit(body, cause, replyTo, erasable.getAsBoolean()));
  }

  private static boolean isUnreleased(TaskReply reply) {
    return reply instanceof TaskReply.Refused refused
        && refused.reason() == TaskReply.Reason.NO_RELEASE;
  }

  /** Whether the refusal is for a release that this node knows, not for a missing provider. */
  private boolean isBehind(TaskReply reply, NetworkTask body) {
    return reply instanceof TaskReply.Refused refused
        && isUnreleased(reply)
        && isReleasedHere(body)
        && refused.lacksOwnRelease();
  }

  private static Outcome behind(TaskId task) {
    return refused(
        Outcome.Reason.UNAVAILABLE,
        "the node that keeps task %s has not read the release yet; repeat the request"
            .formatted(task));
  }

  private boolean isReleasedHere(NetworkTask body) {
    return body.loads().stream()
        .allMatch(need -> registry.resolve(need.component(), need.range()).isPresent());
  }

  @Override
  public Outcome cancel(TaskId task, Principal who) {
    Cause cause = cause(who, "cancel");
    return order(task, replyTo -> new TaskCommand.Cancel(cause, replyTo));
  }

  @Override
  public Outcome retry(TaskId task, boolean force, Principal who) {
    TaskOrigin origin = asking.originOf(task);
    Optional<String> owner = new ReservedIds(asking).endlessOwner(origin);
    if (owner.isPresent()) {
      return refused(
          Outcome.Reason.CONFLICT,
          "task %s belongs to a %s, which starts a new task by itself"
              .formatted(task, owner.get()));
    }
    if (origin instanceof TaskOrigin.Batch) {
      return refused(
          Outcome.Reason.CONFLICT,
          "task %s is a batch; retry its items with 'mycelium job retry'".formatted(task));
    }
    Cause cause = cause(who, force ? TaskCommand.Retry.FORCED : "retry");
    return admission
        .refusalOfRetry(task, who)
        .or(() -> prepareRetry(task, who))
        .or(() -> items.open(origin, cause))
        .orElseGet(() -> order(task, replyTo -> new TaskCommand.Retry(cause, replyTo)));
  }

  @Override
  public Outcome rerun(TaskId task, TaskId newId, Principal who) {
    TaskReply.Description known =
        describe(task).or(() -> new BatchedItems(asking).describe(task)).orElse(null);
    if (known == null) {
      return outcome(task, new TaskReply.Unknown(task));
    }
    if (known.content() == TaskReply.Content.ERASED) {
      return refused(
          Outcome.Reason.CONFLICT,
          "task %s was erased; submit its work as a new task".formatted(task));
    }
    if (known.content() == TaskReply.Content.ERASABLE && !erasable.getAsBoolean()) {
      return refused(
          Outcome.Reason.CONFLICT,
          "task %s is erasable, and a rerun would now store its input unencrypted; run 'mycelium config set tasks.erasable true'"
              .formatted(task));
    }
    Version version = known.version();
    if (version == null) {
      return refused(
          Outcome.Reason.CONFLICT,
          "task %s has not ended, has ended before it ran, or is archived; wait for its end, or submit a new task"
              .formatted(task));
    }
    if (newId.equals(task)) {
      return refused(
          Outcome.Reason.INVALID, "the new task needs another id than %s".formatted(task));
    }
    if (hasSteps.test(task)) {
      return refused(
          Outcome.Reason.CONFLICT,
          "task %s would reuse its steps instead of running them; rerun the task of each step, as 'mycelium task rerun' of version 0.4.0 or later does for a run that has succeeded"
              .formatted(task));
    }
    // The description has the files of the predecessors among its inputs.
    NetworkTask body = TaskBodies.ofRerun(known.body(), version);
    return CommandRights.refusalOfIndirect(body)
        .orElseGet(() -> accept(newId, body, cause(who, "rerun"), who, UnaryOperator.identity()));
  }

  private Outcome order(TaskId task, Function<ActorRef<TaskReply>, TaskCommand> command) {
    try {
      TaskReply reply = asking.order(TaskActor.KEY, task.value(), command);
      if (reply instanceof TaskReply.Unknown) {
        return new BatchedItems(asking).refusal(task).orElseGet(() -> outcome(task, reply));
      }
      return isUnreleased(reply)
              && asking.untilAnswered(TaskActor.KEY, task.value(), TaskCommand.Describe::new)
                  instanceof TaskReply.Description known
              && isBehind(reply, known.body())
          ? behind(task)
          : outcome(task, reply);
    } catch (UnavailableException e) {
      return unavailable(e);
    }
  }

  private static Outcome outcome(TaskId task, TaskReply reply) {
    return switch (reply) {
      case TaskReply.Accepted(var id, var phase, long attempt) ->
          Outcome.done(
              id.value(),
              new TaskStatusFacts.Accepted(
                  id.value(), phase.name().toLowerCase(Locale.ROOT), attempt));
      case TaskReply.Refused(var id, var reason, String text, _) ->
          refused(
              switch (reason) {
                case OTHER_BODY, ENDED, NOT_FAILED -> Outcome.Reason.CONFLICT;
                case QUEUE_FULL -> Outcome.Reason.OVERLOADED;
                case NO_RELEASE -> Outcome.Reason.NOT_FOUND;
                case CONTINUE_UNAVAILABLE -> Outcome.Reason.INVALID;
              },
              text);
      case TaskReply.Unknown(var id) ->
          refused(
              Outcome.Reason.NOT_FOUND, "there is no task '%s'%s".formatted(task, whyNot(task)));
      case TaskReply.Description description ->
          throw new IllegalStateException("a command was answered with a description");
    };
  }

  private static String whyNot(TaskId task) {
    return TaskOrigin.claimedBy(task) instanceof TaskOrigin.Item item
        ? "; an item gets its task shortly before it starts: see 'mycelium job items %s'"
            .formatted(item.job())
        : "";
  }

  @Override
  public Outcome addResident(ResidentOrder order, Principal who) {
    return admission
        .refusal(order, who)
        .orElseGet(() -> residents.add(order, cause(who, "add-resident")));
  }

  @Override
  public Outcome removeResident(ResidentName name, Principal who) {
    return residents.remove(name, cause(who, "remove-resident"));
  }

  @Override
  public Outcome policy(PolicyOrder order, Principal who) {
    return releases.policy(order, cause(who, "policy"));
  }

  @Override
  public Outcome pin(PinOrder order, Principal who) {
    return releases.pin(order, cause(who, order.version().isEmpty() ? "unpin" : "pin"));
  }

  @Override
  public Outcome preheat(PreheatOrder order, Principal who) {
    return preheats.preheat(order, cause(who, "preheat"));
  }

  @Override
  public Outcome rollout(RolloutOrder order, Principal who) {
    return rollouts.start(order, cause(who, "rollout"));
  }

  @Override
  public Outcome abortRollout(ComponentId component, Principal who) {
    return rollouts.abort(component, cause(who, "abort-rollout"));
  }

  @Override
  public Outcome drain(DrainOrder order, Principal who) {
    try {
      return drains.order(order, who);
    } catch (UnavailableException e) {
      return unavailable(e);
    }
  }

  @Override
  public Outcome move(TaskId task, NodeId from, Principal who) {
    return drains.move(task, from, who);
  }
}
