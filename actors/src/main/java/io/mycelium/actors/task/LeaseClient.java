package io.mycelium.actors.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.placement.FleetViews;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.LeaseRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.jspecify.annotations.Nullable;

/** Sends a task's requests to the instances that it leases; they answer to the task itself. */
final class LeaseClient {
  // Declared by name: instances and tasks know each other, their classes need not.
  private static final EntityTypeKey<ComponentCommand> INSTANCES =
      EntityTypeKey.create(ComponentCommand.class, "Component");

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

  private final TaskId task;
  private final Entities entities;
  private final FleetViews fleet;
  private final ActorRef<LeaseReply> answers;
  private final Set<LeaseRequest.Asked> unanswered = new HashSet<>();

  /**
   * Creates the client of one task.
   *
   * @param answers receives the instances' replies, also to earlier attempts, so that a late grant
   *     is released
   */
  LeaseClient(TaskId task, TaskPorts ports, ActorRef<LeaseReply> answers) {
    this.task = task;
    this.entities = ports.entities();
    this.fleet = ports.fleet();
    this.answers = answers;
  }

  /** Whether the lease belongs to this task, in any attempt. */
  boolean isOurs(Lease lease) {
    return lease.task().equals(task);
  }

  /**
   * Asks for the attempt's missing leases; may be repeated. Providers are requested first, one
   * after the other, since they must run when their consumers load. A running attempt's own
   * components are loaded already.
   */
  void acquire(TaskState.Attempting current, AttemptProgress memory, Cause cause) {
    acquire(current, current.incarnation(), memory, cause);
  }

  /** The same under an incarnation, which for a paused attempt is a later one than its own. */
  void acquire(
      TaskState.Attempting current, long incarnation, AttemptProgress memory, Cause cause) {
    List<NetworkTask.Need> missing =
        LoadOrder.of(current, fleet).stream()
            .filter(need -> !memory.isGranted(need) || isUnrecorded(current, need, memory))
            .toList();
    if (!missing.isEmpty()
        && current instanceof TaskState.Running running
        && TaskOrigin.claimedBy(task).isBulk()) {
      // This restores a lease that a lost instance had not recorded; a new one might differ.
      renew(running, running.leases());
    }
    boolean waits = false;
    for (NetworkTask.Need need : missing) {
      boolean isNamed = current.names(need.component());
      boolean isLoaded = isNamed && current instanceof TaskState.Running;
      if (isLoaded || !waits) {
        acquire(current, incarnation, need, cause);
        waits |= !isLoaded;
      }
    }
  }

  private void acquire(
      TaskState.Attempting current, long incarnation, NetworkTask.Need need, Cause cause) {
    LeaseHolder holder = new LeaseHolder(task, current.attempt());
    unanswered.add(new LeaseRequest.Asked(need.component(), holder));
    entities.tell(
        INSTANCES,
        instance(current.node(), need.component()),
        new ComponentCommand.Acquire(
            need.range(),
            holder,
            incarnation,
            current.names(need.component()) ? CutOffDecisions.whyInProcess(current) : "",
            cause.withCommand("acquire"),
            answers,
            current instanceof TaskState.Paused paused
                ? AdoptionDecisions.versionFor(paused, need)
                : null));
  }

  /** Whether the write that should have followed the grant has failed; a new grant repeats it. */
  private static boolean isUnrecorded(
      TaskState.Attempting current, NetworkTask.Need need, AttemptProgress memory) {
    return current instanceof TaskState.Running running
        ? !running.leases().containsAll(memory.leases(List.of(need)))
        : current.needs().stream().allMatch(memory::isGranted);
  }

  /** Notes the reply of an instance. */
  void heard(LeaseReply reply) {
    if (!(reply instanceof LeaseReply.Preparing)) {
      unanswered.remove(reply.asked());
    }
  }

  /** Whether an instance may still grant a lease that the task has asked for. */
  boolean awaitsReply() {
    return !unanswered.isEmpty();
  }

  /** Keeps the leases of the attempt alive, and says again which versions it has asked for. */
  void renew(TaskState.Attempting current, List<Lease> leases) {
    for (Lease lease : leases) {
      tell(lease, new ComponentCommand.Renew(lease, asked(current, lease)));
    }
  }

  /** Null for a lease that is kept only until another has taken its place. */
  private static @Nullable VersionRange asked(TaskState.Attempting current, Lease lease) {
    return current.needs().stream()
        .filter(need -> need.isMetBy(lease))
        .findFirst()
        .map(NetworkTask.Need::range)
        .orElse(null);
  }

  /**
   * Asks the entity of the attempt's node whether its end was orderly. Without an answer nothing
   * follows: the next tick meets the same loss again.
   */
  void askWhyEnded(TaskState.Attempting current, String reason, ActorRef<TaskCommand> self) {
    var _ =
        entities
            .ask(NodeActor.KEY, current.node().value(), NodeCommand.Describe::new, ANSWER_LIMIT)
            .thenApply((NodeDescription node) -> node.state().stopped())
            .thenApply(stopped -> stopped.contains(current.incarnation()))
            .thenAccept(
                orderly ->
                    self.tell(
                        new TaskCommand.NodeEnded(
                            current.attempt(), current.incarnation(), reason, orderly)));
  }

  /** Gives back all leases of an attempt that has ended. */
  void releaseAll(TaskState.Attempting old, AttemptProgress memory, Cause cause) {
    List<Lease> held =
        old instanceof TaskState.Running running ? running.leases() : memory.leases(old.needs());
    held.forEach(lease -> release(lease, cause));
  }

  /** Gives back the leases that others have replaced. */
  void releaseReplaced(TaskState.Running old, TaskState.Running running, Cause cause) {
    old.leases().stream()
        .filter(lease -> !running.leases().contains(lease))
        .forEach(lease -> release(lease, cause));
  }

  /** Gives a lease back if its attempt is over; the first release may have been lost. */
  void releaseIfOver(TaskState state, Lease lease, Cause cause) {
    if (state instanceof TaskState.Known known
        && lease.attempt() <= known.attempt() - (known instanceof TaskState.Attempting ? 1 : 0)) {
      release(lease, cause);
    }
  }

  /** Has the instance stop the attempt of a lease; its runner may be gone, or unknown here. */
  void stop(Lease lease, ActorRef<RunnerReport> replyTo) {
    tell(lease, new ComponentCommand.StopAttempt(lease, replyTo));
  }

  /** Gives a lease back. */
  void release(Lease lease, Cause cause) {
    tell(lease, new ComponentCommand.Release(lease, cause.withCommand("release")));
  }

  private void tell(Lease lease, ComponentCommand command) {
    entities.tell(INSTANCES, instance(lease.node(), lease.component()), command);
  }

  private static String instance(NodeId node, ComponentId component) {
    return node + "/" + component;
  }
}
