package io.mycelium.actors.release;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.runtime.version.MaintenanceWindow;
import io.mycelium.runtime.version.RolloutPlan;
import io.mycelium.runtime.version.UpdatePolicy;
import io.mycelium.runtime.version.Waves;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The commands of {@link ReleaseActor}. */
public sealed interface ReleaseCommand extends WireMessage {

  /**
   * Sets the component's update policy.
   *
   * @param windows the maintenance windows; empty allows updates at any time
   * @param current the version that updates start from; null for the fleet's current one
   */
  record SetPolicy(
      UpdatePolicy policy,
      List<MaintenanceWindow> windows,
      @Nullable Version current,
      Cause cause,
      ActorRef<ReleaseReply> replyTo)
      implements ReleaseCommand {
    /** Copies the list. */
    public SetPolicy {
      windows = List.copyOf(windows);
    }
  }

  /**
   * Pins the component to this version.
   *
   * @param node the node to pin; null for every node without a pin of its own
   */
  record Pin(Version version, @Nullable NodeId node, Cause cause, ActorRef<ReleaseReply> replyTo)
      implements ReleaseCommand {}

  /** Removes a node's pin, or the fleet's if {@code node} is null. */
  record Unpin(@Nullable NodeId node, Cause cause, ActorRef<ReleaseReply> replyTo)
      implements ReleaseCommand {}

  /**
   * Starts the rollout of a version.
   *
   * @param to the target version
   * @param plan the plan of the rollout
   * @param waves the groups of nodes that follow the canaries, before all remaining nodes
   */
  record StartRollout(
      Version to, RolloutPlan plan, Waves waves, Cause cause, ActorRef<ReleaseReply> replyTo)
      implements ReleaseCommand {

    /** A rollout without waves. */
    public StartRollout(Version to, RolloutPlan plan, Cause cause, ActorRef<ReleaseReply> replyTo) {
      this(to, plan, Waves.NONE, cause, replyTo);
    }
  }

  /** Checks whether the rollout would be accepted, without starting it. */
  record CheckRollout(Version to, RolloutPlan plan, ActorRef<ReleaseReply> replyTo)
      implements ReleaseCommand {}

  /** Aborts the rollout and returns to the previous version. */
  record AbortRollout(Cause cause, ActorRef<ReleaseReply> replyTo) implements ReleaseCommand {}

  /**
   * A node saw a version work or fail; counts only during its rollout, and has no reply.
   *
   * @param signed the observation, signed by the node; must not be modified
   */
  record Observed(byte[] signed) implements ReleaseCommand {}

  /** Timer: advances a rollout. */
  record Tick() implements ReleaseCommand {}

  /** Applies any update that the policy now allows, then replies with the state. */
  record Describe(ActorRef<ReleaseReply> replyTo) implements ReleaseCommand {}

  /** Stops before the shard moves or the entity is passivated. */
  record Stop() implements ReleaseCommand {}
}
