package io.mycelium.actors.fleet;

import io.mycelium.actors.event.Entities;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.ReleaseLog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * The collaborators of the supervisor.
 *
 * @param entities reaches the entities of nodes
 * @param membership creates the view of the cluster's members for the supervisor's actor
 * @param clock the time that is written into events
 * @param nanos a monotonic clock
 * @param pace the supervisor's intervals
 * @param roles the ports for promotions
 * @param workers is given the incarnations of the present workers each time that nodes are told,
 *     and reports the lost ones with {@link FleetCommand.WorkerGone}
 */
public record FleetPorts(
    Entities entities,
    Function<ActorContext<?>, Membership> membership,
    InstantSource clock,
    LongSupplier nanos,
    Pace pace,
    RolePorts roles,
    Consumer<Map<NodeId, Long>> workers) {

  /**
   * The settings and ports for promotions.
   *
   * @param used the release log as far as this node uses it
   * @param verified the release log as far as this node has verified it, witnessed or not
   * @param wasRead whether this node uses as much of that log as before its start
   */
  public record RolePorts(
      PromotionSettings settings,
      Supplier<ReleaseLog> used,
      Supplier<ReleaseLog> verified,
      BooleanSupplier wasRead) {}

  /**
   * The intervals and limits of the supervisor's periodic work.
   *
   * @param tellEvery how often unacknowledged changes are resent
   * @param tellAtMost how many nodes are told each time
   * @param sweepEvery how often the recorded nodes are compared with the members
   * @param missingFor how long a node may be no member before it counts as lost, in case its
   *     removal was missed
   */
  public record Pace(Duration tellEvery, int tellAtMost, Duration sweepEvery, Duration missingFor) {
    /** The values that nodes use. */
    public static final Pace DEFAULTS =
        new Pace(Duration.ofSeconds(1), 8, Duration.ofSeconds(10), Duration.ofSeconds(30));

    /** Refuses values that are not positive. */
    public Pace {
      if (!tellEvery.isPositive()
          || tellAtMost < 1
          || !sweepEvery.isPositive()
          || !missingFor.isPositive()) {
        throw new IllegalArgumentException(
            "tellEvery=%s, tellAtMost=%d, sweepEvery=%s, missingFor=%s must be more than 0"
                .formatted(tellEvery, tellAtMost, sweepEvery, missingFor));
      }
    }
  }
}
