package io.mycelium.node.wiring;

import com.typesafe.config.Config;
import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.actors.instance.ShardedInstances;
import io.mycelium.actors.keyvalue.FleetKeyValueStore;
import io.mycelium.actors.keyvalue.KeyValueWriter;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.store.StatementStore;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.LiveKeys;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.node.setting.LiveSettings;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.plugin.SystemStore;
import io.mycelium.runtime.fetch.Wanted;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;

/**
 * The base of every feature's wiring, on a member or a worker.
 *
 * @param system the actor system; on a member, already in the cluster
 * @param settings the settings of the start
 * @param live the settings that can change
 * @param spores the cards of the nodes, from gossip
 * @param registry the release log as this node has verified it
 * @param blocking runs work that must not run on an actor's thread
 * @param agent the port to the node agent; it can be used before the agent has started
 */
public record NodeContext(
    ActorSystem<?> system,
    LocalNode self,
    NodeSettings settings,
    LiveSettings live,
    SporeBoard spores,
    ComponentRegistry registry,
    ExecutorService blocking,
    AgentLine agent,
    Fleet fleet) {
  private static final int RENEWALS_PER_LEASE = 3;

  /**
   * The ports to the rest of the fleet, which differ between a member and a worker.
   *
   * @param workers empty on a worker
   * @param names a worker knows only its own
   */
  public record Fleet(
      Entities entities,
      Supplier<SporeFleetViews.Reach> reach,
      PeerEndpoints peers,
      WorkerBoard workers,
      Supplier<NodeNames> names) {}

  /** The context of a node that has read neither live settings nor releases yet. */
  public static NodeContext of(
      ActorSystem<?> system, LocalNode self, SporeBoard spores, Fleet fleet) {
    Config config = system.settings().config();
    Path operator = self.directory().root().resolve(FleetDirectory.OPERATOR_FILE);
    LiveSettings live =
        new LiveSettings(self.name(), config, LiveKeys.setIn(operator, self.name(), config));
    return new NodeContext(
        system,
        self,
        NodeSettings.from(config),
        live,
        spores,
        new ComponentRegistry(
            ReleaseLog.rootedIn(self.rootKey()),
            StatementStore.open(new NodeFolders(self.directory().node(self.name())).releases())),
        Executors.newVirtualThreadPerTaskExecutor(),
        new AgentLine(self.id(), live),
        fleet);
  }

  /** The id of this node. */
  public NodeId node() {
    return self.id();
  }

  /** The folders of this node's files. */
  public NodeFolders folders() {
    return new NodeFolders(self.directory().node(self.name()));
  }

  /** The configuration of the start. */
  public Config config() {
    return system.settings().config();
  }

  /** The event log; only on a member. */
  public JournalReader journal() {
    return SystemStore.of(system).reader();
  }

  /** A key-value store of the core, written in the name of a principal; only on a member. */
  public KeyValueStore store(String name, String principal) {
    return FleetKeyValueStore.ofCore(
        system, name, new KeyValueWriter(node(), agent.incarnation()), Cause.of(principal, name));
  }

  /** The current names of the nodes. */
  public Supplier<NodeNames> names() {
    return fleet.names();
  }

  /** The members of the cluster, and which of them can be reached. */
  public Supplier<SporeFleetViews.Reach> reach() {
    return fleet.reach();
  }

  /** The same with addresses and versions; only on a member. */
  public ClusterReach cluster() {
    return new ClusterReach(system);
  }

  /** The endpoints of the members. */
  public PeerEndpoints peers() {
    return fleet.peers();
  }

  /** The workers of the fleet. */
  public WorkerBoard workers() {
    return fleet.workers();
  }

  /** The card of a member or a worker. */
  public Optional<NodeCard> card(NodeId of) {
    return Optional.ofNullable(spores.current().cards().get(of))
        .or(() -> workers().find(of).map(WorkerBoard.Worker::card));
  }

  /** The facts on the card of a member, or of this node. */
  public Optional<CardFacts> facts(NodeId member) {
    return Optional.ofNullable(spores.current().cards().get(member)).map(NodeCard::facts);
  }

  /** The cards of the members that can be reached. */
  public List<NodeCard> reachableCards() {
    Set<NodeId> reachable = reach().get().reachable();
    return spores.current().cards().values().stream()
        .filter(card -> reachable.contains(card.node()))
        .toList();
  }

  /** The time between two renewals of a lease on an instance. */
  public Duration leaseRenewal() {
    return ComponentSettings.from(config()).leaseTtl().dividedBy(RENEWALS_PER_LEASE);
  }

  /** Whether this node has begun to shut down. */
  public boolean isStopping() {
    return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
  }

  /** Runs a blocking action in a phase of {@link CoordinatedShutdown}. */
  public void onShutdown(String phase, String what, Runnable action) {
    CoordinatedShutdown.get(system)
        .addTask(
            phase,
            what,
            () ->
                CompletableFuture.runAsync(action, Thread::startVirtualThread)
                    .thenApply(_ -> Done.getInstance()));
  }

  /** The sharded entities of the fleet. */
  public Entities entities() {
    return fleet.entities();
  }

  /** The component instances of this node. */
  public ShardedInstances instances() {
    return new ShardedInstances(node(), entities());
  }

  /** The verified manifest of a release that the node was told to load. */
  public Optional<VerifiedManifest> manifest(Wanted wanted) {
    return registry.manifest(wanted.component(), wanted.version());
  }

  /** Starts a top-level actor. */
  public <T> ActorRef<T> spawn(String name, Behavior<T> behavior) {
    return system.systemActorOf(behavior, name, Props.empty());
  }

  /** Runs a blocking action periodically, one run at a time. A failure is logged. */
  public void repeatBlocking(String what, Duration interval, Runnable action) {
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
  public void repeat(Duration first, Duration interval, Runnable action) {
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(first, interval, action, system.executionContext());
  }
}
