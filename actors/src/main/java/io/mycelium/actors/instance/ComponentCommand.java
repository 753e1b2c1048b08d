package io.mycelium.actors.instance;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** What {@code ComponentActor} understands; the reports of the hands belong to it. */
public sealed interface ComponentCommand extends WireMessage
    permits ComponentCommand.Request, AgentReport {

  /** What others than the hands may say. */
  sealed interface Request extends ComponentCommand {}

  /**
   * Asks for a lease on a slot in the range; may be repeated.
   *
   * @param incarnation the incarnation of the node that the task was placed on
   * @param suspicion why the attempt may end the node that it runs on, which is why it gets a slot
   *     in a process where there can be one; empty if nothing says so
   */
  record Acquire(
      VersionRange range,
      LeaseHolder holder,
      long incarnation,
      String suspicion,
      Cause cause,
      ActorRef<LeaseReply> replyTo)
      implements Request {
    /** A node of an earlier build has none. */
    public Acquire {
      suspicion = Objects.requireNonNullElse(suspicion, "");
    }
  }

  /** Gives a lease back. */
  record Release(Lease lease, Cause cause) implements Request {}

  /**
   * The holder lives and uses the lease.
   *
   * @param range the versions that its holder has asked for, which the instance forgets when it
   *     recovers; null from the runner of the slot, which does not know them, and from a node of an
   *     earlier build
   */
  record Renew(Lease lease, @Nullable VersionRange range) implements Request {}

  /** The node knows this instance; the answer to its registration. */
  record Registered(long incarnation) implements Request {}

  /** The node asks whether anything is here: it answers by registering, or by leaving the list. */
  record StillHere() implements Request {}

  /** The disk of the node has bundles of it, and nobody has asked for them since its start. */
  record Stocked() implements Request {}

  /** The node cannot list this instance. */
  record RegistrationRefused(String reason) implements Request {}

  /** The node has started anew: whatever belonged to an older start is gone. */
  record Incarnated(long incarnation) implements Request {}

  /** The node is lost with this start and everything of it. */
  record Lost(long incarnation) implements Request {}

  /** The release was yanked by the entry at this index of the release log. */
  record Yanked(Version version, long logIndex) implements Request {}

  /** Unloads the slot now if nobody holds it; the node needs its memory. */
  record Evict(long generation, String reason) implements Request {}

  /** Wants the bundle of a release on the disk of the node, without a slot; may be repeated. */
  record Preheat(Version version, Cause cause, ActorRef<PreheatReply> replyTo) implements Request {}

  /** Asks what is here. */
  record Describe(ActorRef<ComponentDescription> replyTo) implements Request {}

  /** Time has passed. */
  record Sweep() implements Request {}

  /** Stops before the shard moves or the entity is passivated. */
  record Stop() implements Request {}
}
