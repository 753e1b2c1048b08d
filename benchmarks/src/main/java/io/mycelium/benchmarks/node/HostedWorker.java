package io.mycelium.benchmarks.node;

import com.typesafe.config.Config;
import io.mycelium.actors.agent.DynamicComponentManager;
import io.mycelium.actors.agent.LastEnd;
import io.mycelium.actors.agent.memory.MemoryPorts;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.actors.instance.ShardedInstances;
import io.mycelium.actors.node.Capacity;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.release.ReleaseLogCommand;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.HoldingsFilter;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.api.NodeId;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.peer.NodeChannels;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.peer.Wire;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.Purposes;
import io.mycelium.node.link.Recipient;
import io.mycelium.node.offline.StandingOrders;
import io.mycelium.node.worker.LinkCalls;
import io.mycelium.node.worker.LinkEntities;
import io.mycelium.node.worker.LinkOrders;
import io.mycelium.node.worker.Uplink;
import io.mycelium.node.worker.WorkerCard;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;

/**
 * One process of a worker, inside the benchmark's JVM: the product's link, card, component manager
 * and runners. When its lease ends, it starts its successor as a warden would.
 */
final class HostedWorker implements Uplink.Listener, Uplink.Dialer {
  /** The zone of all hosted workers. */
  static final String ZONE = "hosted";

  private static final long GIB = 1L << 30;
  private static final Duration RESTART = Duration.ofSeconds(3);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);
  private static final int RELEASE_LOG_TICKS = 60;

  private final HostedWorkers host;
  private final Machine machine;
  private final String start = VersionGate.startName(UUID.randomUUID());
  private final Uplink uplink;
  private final LinkCalls calls;
  private final WorkerCard card;
  private final ActorRef<DynamicComponentManager.Message> manager;
  private final LinkOrders orders;
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile OptionalLong connectedNanos = OptionalLong.empty();
  private volatile @Nullable Thread dialler;
  private volatile String problem = "it has no session";
  private int ticks = ThreadLocalRandom.current().nextInt(RELEASE_LOG_TICKS);

  /** The state that outlives the processes of one worker. */
  static final class Machine {
    final String name;
    final CardSigner signer;
    final NodeChannels channels;
    final HostedSlots slots = new HostedSlots(this::holds);
    volatile @Nullable HostedWorker process;

    Machine(String name, NodeIdentity identity) {
      this.name = name;
      this.signer = CardSigner.of(identity.certificate().getPublicKey(), identity.key());
      MutualTls tls = new MutualTls(identity, _ -> true);
      Transport transport = Transport.tls(tls.context(), peer -> new NodeId(tls.nodeOf(peer)));
      this.channels = new NodeChannels(transport, transport, (_, _, wire) -> wire.close());
    }

    HostedWorker process() {
      return Objects.requireNonNull(process);
    }

    private void holds(Set<Digest> roots) {
      process().card.describe(facts -> facts.withHoldings(HoldingsFilter.of(roots)));
    }
  }

  private HostedWorker(HostedWorkers host, Machine machine) {
    this.host = host;
    this.machine = machine;
    this.uplink = new Uplink(this, this, System::nanoTime, new SplittableRandom());
    this.calls = new LinkCalls(uplink::send);
    CapabilityBoard capabilities = new CapabilityBoard();
    capabilities.put(machine.signer.node(), host.capabilities());
    capabilities.putOffer(machine.signer.node(), new NodeOffer(List.of(), 1_000, 0));
    this.card =
        new WorkerCard(machine.signer, facts(), capabilities, InstantSource.system(), uplink::send);
    this.manager =
        host.system()
            .systemActorOf(
                DynamicComponentManager.create(settings(), System::nanoTime),
                machine.name + "-" + UUID.randomUUID(),
                Props.empty());
    this.orders =
        new LinkOrders(
            calls,
            order -> manager.tell(new DynamicComponentManager.Order(order)),
            new StandingOrders(StandingOrders.Saved.NONE),
            () -> false);
  }

  /** Starts a new process on the machine. */
  static void start(HostedWorkers host, Machine machine) {
    HostedWorker worker = new HostedWorker(host, machine);
    machine.process = worker;
    worker.uplink.start();
  }

  private CardFacts facts() {
    return new CardFacts(
        host.fleet(),
        NodeKind.RHIZOMORPH,
        ZONE,
        "127.0.0.1",
        0,
        "",
        new CardCapacity(CardCapacity.FULL_PERMILLE, GIB, GIB, GIB),
        HoldingsFilter.of(machine.slots.roots()),
        false,
        new LogHead(0, Digest.of(new byte[0])));
  }

  private DynamicComponentManager.Settings settings() {
    ShardedInstances instances =
        new ShardedInstances(machine.signer.node(), new LinkEntities(calls, new SporeBoard()));
    Config config = host.system().settings().config();
    return new DynamicComponentManager.Settings(
        machine.slots,
        machine.slots,
        Thread::startVirtualThread,
        uplink::incarnation,
        ComponentSettings.from(config).leaseTtl().dividedBy(3),
        lease -> instances.tell(lease.component(), new ComponentCommand.Renew(lease, null)),
        _ -> {},
        new MemoryPorts(
            MemorySettings.from(config),
            (component, generation, why) ->
                instances.tell(component, new ComponentCommand.Evict(generation, why)),
            _ -> {}),
        LastEnd.NONE,
        component -> instances.tell(component, new ComponentCommand.Stocked()));
  }

  /** Runs a worker's work of one second; for one thread only. */
  void tick() {
    uplink.tick();
    if (connectedNanos.isPresent()) {
      card.publish();
      machine.slots.offer(
          offer ->
              calls.ask(Recipient.OFFER, "", offer, ANSWER_LIMIT).thenApply(Boolean.class::cast),
          uplink.incarnation());
      if (++ticks % RELEASE_LOG_TICKS == 0) {
        var read = new ReleaseLogCommand.Read(Integer.MAX_VALUE, 1, CallbackRef.nobody());
        var _ = calls.ask(Recipient.RELEASE_LOG, "", read, ANSWER_LIMIT);
      }
    }
  }

  /** Why the worker has no session that began after this time; empty if it has one. */
  Optional<String> problemSince(long nanos) {
    return connectedNanos.stream().anyMatch(begun -> begun - nanos > 0)
        ? Optional.empty()
        : Optional.of(machine.name + ": " + problem);
  }

  @Override
  public List<FleetMember> gateways() {
    return List.of(host.gateway());
  }

  @Override
  public Wire dial(FleetMember gateway) throws IOException {
    URI address = URI.create("tcp://" + gateway.gateway());
    dialler = Thread.currentThread();
    return machine.channels.connectPatiently(
        new NodeId(gateway.id()),
        new InetSocketAddress(address.getHost(), address.getPort()),
        Purposes.LINK);
  }

  @Override
  public Frame.Hello hello(long incarnation, long session) {
    return new Frame.Hello(
        ProgramVersion.CURRENT.toString(),
        machine.name,
        machine.signer.node().value(),
        start,
        incarnation,
        session,
        ZONE,
        new Capacity(1, GIB, GIB),
        InstantSource.system().millis());
  }

  @Override
  public void connected(boolean open) {
    connectedNanos = open ? OptionalLong.of(System.nanoTime()) : OptionalLong.empty();
    if (open) {
      card.publishAll();
      card.begin(uplink.incarnation());
    } else {
      calls.sessionEnded();
    }
  }

  @Override
  public void received(Frame frame) {
    switch (frame) {
      case Frame.Order order -> orders.order(order);
      case Frame.Run run -> orders.run(run);
      case Frame.Reply reply -> calls.replied(reply);
      case Frame.Failed failed -> calls.failed(failed);
      default -> {}
    }
  }

  @Override
  public void waiting(String reason) {
    problem = reason;
  }

  @Override
  public void ended(Frame.Refused why) {
    problem = why.reason();
    if (halt() && why.remedy() == Frame.Remedy.RESTART) {
      host.restartAfter(RESTART, machine);
    }
  }

  /** Ends the process abruptly; false if it has ended before. */
  boolean halt() {
    uplink.close();
    machine.slots.pause();
    // The end of a real process also closes a connection that is still in its handshake.
    Optional.ofNullable(dialler).ifPresent(Thread::interrupt);
    host.system().classicSystem().stop(Adapter.toClassic(manager));
    return !ended.getAndSet(true);
  }

  /** Ends the process in order. Blocks. */
  void leave() throws InterruptedException {
    uplink.leave();
    boolean _ = halt();
  }
}
