package io.mycelium.node.boot;

import io.mycelium.actors.agent.fetch.Wanted;
import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.instance.ShardedInstances;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.node.setting.LiveSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;

/**
 * What the wiring of every feature starts from.
 *
 * @param system the actor system; on a member, already in the cluster
 * @param node the id of this node
 * @param settings the settings of the start
 * @param live those that can change
 * @param folders where the node keeps its files
 * @param spores the cards of the nodes, from gossip
 * @param registry the release log as this node has verified it
 * @param blocking runs work that must not run on an actor's thread
 * @param fleet how the node reaches the others
 */
record NodeContext(
    ActorSystem<?> system,
    NodeId node,
    NodeSettings settings,
    LiveSettings live,
    NodeFolders folders,
    SporeBoard spores,
    ComponentRegistry registry,
    ExecutorService blocking,
    Fleet fleet) {
  /**
   * The ports that differ between a member and a worker.
   *
   * @param workers empty on a worker
   */
  record Fleet(
      Entities entities,
      Supplier<SporeFleetViews.Reach> reach,
      PeerEndpoints peers,
      WorkerBoard workers) {
    /** Those of a member. */
    static Fleet ofMember(ActorSystem<?> system, WorkerBoard workers) {
      ClusterReach cluster = new ClusterReach(system);
      return new Fleet(
          Entities.of(system), cluster, new PeerEndpoints(system, cluster::home), workers);
    }
  }

  /** The members of the cluster, and which of them can be reached. */
  Supplier<SporeFleetViews.Reach> reach() {
    return fleet.reach();
  }

  /** The same with addresses and versions; only on a member. */
  ClusterReach cluster() {
    return new ClusterReach(system);
  }

  /** The endpoints of the members. */
  PeerEndpoints peers() {
    return fleet.peers();
  }

  /** The workers of the fleet. */
  WorkerBoard workers() {
    return fleet.workers();
  }

  /** The card of a member or a worker. */
  Optional<NodeCard> card(NodeId of) {
    return Optional.ofNullable(spores.current().cards().get(of))
        .or(() -> workers().find(of).map(WorkerBoard.Worker::card));
  }

  /** The sharded entities of the fleet. */
  Entities entities() {
    return fleet.entities();
  }

  /** The component instances of this node. */
  ShardedInstances instances() {
    return new ShardedInstances(node, entities());
  }

  /** The verified manifest of a release that the node was told to load. */
  Optional<VerifiedManifest> manifest(Wanted wanted) {
    return registry.manifest(wanted.component(), wanted.version());
  }

  /** Starts a top-level actor. */
  <T> ActorRef<T> spawn(String name, Behavior<T> behavior) {
    return system.systemActorOf(behavior, name, Props.empty());
  }

  /** Runs a blocking action periodically, one run at a time. A failure is logged. */
  void repeatBlocking(String what, Duration interval, Runnable action) {
    AtomicBoolean running = new AtomicBoolean();
    Runnable once =
        () -> {
          try {
            action.run();
          } catch (RuntimeException e) {
            system.log().info("{} failed, and is repeated: {}", what, e.toString());
          } finally {
            running.set(false);
          }
        };
    repeat(
        interval,
        interval,
        () -> {
          if (running.compareAndSet(false, true)) {
            Thread.startVirtualThread(once);
          }
        });
  }

  /** Runs a short action periodically, until the actor system ends. */
  void repeat(Duration first, Duration interval, Runnable action) {
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(first, interval, action, system.executionContext());
  }
}
