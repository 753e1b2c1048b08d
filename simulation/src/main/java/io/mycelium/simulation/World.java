package io.mycelium.simulation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;

/** The parts of one simulated fleet. All processes share an actor system, which has no threads. */
final class World {
  static final Config CONFIG =
      ConfigFactory.parseResources(World.class, "simulation.conf")
          .withFallback(ConfigFactory.defaultReferenceUnresolved())
          .resolve();

  /** Pekko creates the hooks and plug-ins by their class names, so they get no argument. */
  static final ScopedValue<World> CURRENT = ScopedValue.newInstance();

  final VirtualTime time;
  final Story story;
  final SimulatedCluster cluster;
  final SimulatedReleases releases = new SimulatedReleases();
  final SimulatedNetwork network = new SimulatedNetwork(this);
  final SimulatedSharding sharding = new SimulatedSharding(this);
  final SimulatedJournal journal = new SimulatedJournal(this);
  final Faults faults = new Faults(this);
  final Clients clients = new Clients(this);
  final Safety safety = new Safety(this);
  final KeptWork keptWork = new KeptWork(this);
  final StoreChecks stores = new StoreChecks(this);
  final SimulatedThreads threads = new SimulatedThreads(this);
  final ScratchFolders folders = new ScratchFolders();
  final ValueChecks values = new ValueChecks(this);
  final RolloutBounds bounds = new RolloutBounds(this);
  final TokenCopies tokens = new TokenCopies(this);
  final SecretRotation secrets = new SecretRotation(this);
  final Sealing sealing = new Sealing(this);
  final Reuse reuse = new Reuse(this);
  final GroupUploads uploads = new GroupUploads(this);
  final WorkerTurnover turnover = new WorkerTurnover(this);
  private @Nullable ActorSystem system;

  World(Scenario scenario) {
    this.time = new VirtualTime(scenario.seed());
    this.story = new Story(time);
    this.cluster = new SimulatedCluster(this, scenario.nodes(), scenario.workers());
  }

  static World current() {
    return CURRENT.get();
  }

  ActorSystem system() {
    if (system == null) {
      system = ActorSystem.create("simulation", CONFIG);
    }
    return system;
  }
}
