package io.mycelium.actors.instance;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The commands of {@code ComponentActor}, including the reports of the node agent. */
public sealed interface ComponentCommand extends WireMessage
    permits ComponentCommand.Request, AgentReport {

  /** Commands from tasks, operators and the node, as opposed to reports of the node agent. */
  sealed interface Request extends ComponentCommand {}

  /**
   * Asks for a lease on a slot in the range; may be repeated.
   *
   * @param incarnation the incarnation of the node that the task was placed on
   * @param suspicion why the attempt is suspected of crashing its node, in which case it gets a
   *     slot in the process tier if possible; empty if it is not
   * @param adopted the version of a paused attempt, which gets that one whatever the update rules
   *     choose, and also on a drained node; null for any other attempt
   */
  record Acquire(
      VersionRange range,
      LeaseHolder holder,
      long incarnation,
      String suspicion,
      Cause cause,
      ActorRef<LeaseReply> replyTo,
      @Added @Nullable Version adopted)
      implements Request {

    /** The request of an attempt that is not paused. */
    public Acquire(
        VersionRange range,
        LeaseHolder holder,
        long incarnation,
        String suspicion,
        Cause cause,
        ActorRef<LeaseReply> replyTo) {
      this(range, holder, incarnation, suspicion, cause, replyTo, null);
    }
  }

  /** Gives a lease back. */
  record Release(Lease lease, Cause cause) implements Request {}

  /**
   * Renews a lease that its holder still uses.
   *
   * @param range the versions that the holder asked for, which the instance does not persist; null
   *     from the slot's runner, which does not know them
   */
  record Renew(Lease lease, @Nullable VersionRange range) implements Request {}

  /** The {@code NodeActor} has listed this instance; the reply to its registration. */
  record Registered(long incarnation) implements Request {}

  /** A probe from the {@code NodeActor}; the instance answers by registering or unregistering. */
  record StillHere() implements Request {}

  /**
   * Stops the attempt that held a lease. Its runner answers, or the instance if the slot is gone.
   */
  record StopAttempt(Lease lease, ActorRef<RunnerReport> replyTo) implements Request {}

  /** Wakes the instance: its node has a slot of the component, or found bundles at startup. */
  record Stocked() implements Request {}

  /** The node cannot list this instance. */
  record RegistrationRefused(String reason) implements Request {}

  /** The node has restarted; the slots and leases of older incarnations are gone. */
  record Incarnated(long incarnation) implements Request {}

  /** This incarnation of the node is lost, with its slots and leases. */
  record Lost(long incarnation) implements Request {}

  /** The release was yanked by the entry at this index of the release log. */
  record Yanked(Version version, long logIndex) implements Request {}

  /** Unloads the slot now if it has no lease, because the node needs its memory. */
  record Evict(long generation, String reason) implements Request {}

  /** Fetches the bundle of a release to the node's disk without loading it; may be repeated. */
  record Preheat(Version version, Cause cause, ActorRef<PreheatReply> replyTo) implements Request {}

  /** Asks for a description of the instance. */
  record Describe(ActorRef<ComponentDescription> replyTo) implements Request {}

  /** Timer: expires leases, replaces and unloads slots, and passivates an idle entity. */
  record Sweep() implements Request {}

  /** Stops before the shard moves or the entity is passivated. */
  record Stop() implements Request {}
}
