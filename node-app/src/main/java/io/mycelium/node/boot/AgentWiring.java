package io.mycelium.node.boot;

import io.mycelium.actors.agent.DynamicComponentManager;
import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.agent.fetch.Bundles;
import io.mycelium.actors.agent.resource.ResourceMonitor;
import io.mycelium.actors.agent.resource.SystemResources;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.actors.instance.Lease;
import io.mycelium.actors.instance.ShardedInstances;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.spore.BasicSporeClient;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.PublishPace;
import io.mycelium.actors.spore.SporeDrops;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.machine.identity.WriteProbe;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/** Wires the node agent: gossip, the release reader, the resource monitor and the manager. */
final class AgentWiring {
  private static final Duration RESOURCES_EVERY = Duration.ofSeconds(5);
  private static final Duration RELEASES_EVERY = Duration.ofSeconds(10);
  private static final int RENEWALS_PER_LEASE = 3;

  private final NodeContext context;
  private final CardSigner signer;
  private final RuntimeWiring runtime;
  private final FollowedReleases releases;
  private final AtomicLong incarnation = new AtomicLong();
  private final AgentLine line;
  private final DirectoryWatch directory;

  AgentWiring(
      NodeContext context, CardSigner signer, RuntimeWiring runtime, FollowedReleases releases) {
    this.context = context;
    this.signer = signer;
    this.runtime = runtime;
    this.releases = releases;
    this.directory =
        new DirectoryWatch(
            () -> WriteProbe.of(context.folders().root()),
            new SystemResources(context.folders().cache(), runtime::memory));
    this.line = new AgentLine(context.node(), incarnation, context.live());
  }

  /** Signs what is seen on this node with its current certificate. */
  static ObservationSigner observations(
      NodeContext context, NodeIdentity identity, MutualTls tls, CardSigner signer) {
    return new ObservationSigner(
        new ObservationSigner.Self(
            identity.fleet(), signer, () -> NodeCertificates.encoded(tls.certificate())),
        InstantSource.system(),
        context.entities());
  }

  /** Why the node can't write its directory. */
  Optional<String> directoryProblem() {
    return directory.problem();
  }

  /** The port to the agent; it can be used before the agent has started. */
  AgentLine line() {
    return line;
  }

  /** Starts the agent; {@code facts} is the first content of the node's card. */
  ActorRef<NodeAgent.Command> start(
      CardFacts facts, Bundles bundles, Slots slots, ObservationSigner observations) {
    return start(
        BasicSporeClient.create(gossip(), facts), RELEASES_EVERY, bundles, slots, observations);
  }

  /**
   * The same with another publisher of the card, and another time between reads of the release log.
   */
  ActorRef<NodeAgent.Command> start(
      Behavior<BasicSporeClient.Command> card,
      Duration releasesEvery,
      Bundles bundles,
      Slots slots,
      ObservationSigner observations) {
    NodeAgent.Parts parts =
        new NodeAgent.Parts(
            context.spores(),
            card,
            announce ->
                releases.reader(context.entities(), context.blocking(), announce, releasesEvery),
            changed ->
                ResourceMonitor.create(
                    new ResourceMonitor.Ports(
                        directory, context.blocking(), RESOURCES_EVERY, changed)),
            started ->
                DynamicComponentManager.create(
                    new DynamicComponentManager.Settings(
                        bundles,
                        slots,
                        context.blocking(),
                        started,
                        renewInterval(),
                        this::renew,
                        observations::tell,
                        runtime.memoryPorts(),
                        runtime.lastEnd(),
                        component ->
                            context.instances().tell(component, new ComponentCommand.Stocked())),
                    System::nanoTime));
    ActorRef<NodeAgent.Command> agent =
        context.spawn("node-agent", NodeAgent.create(incarnation, parts));
    line.connect(agent);
    return agent;
  }

  private BasicSporeClient.Ports gossip() {
    return new BasicSporeClient.Ports(
        signer,
        context.spores(),
        SporeDrops.ID.get(context.system().classicSystem()),
        InstantSource.system(),
        System::nanoTime,
        PublishPace.DEFAULT);
  }

  private Duration renewInterval() {
    return ComponentSettings.from(context.system().settings().config())
        .leaseTtl()
        .dividedBy(RENEWALS_PER_LEASE);
  }

  private void renew(Lease lease) {
    new ShardedInstances(lease.node(), context.entities())
        .tell(lease.component(), new ComponentCommand.Renew(lease, null));
  }
}
