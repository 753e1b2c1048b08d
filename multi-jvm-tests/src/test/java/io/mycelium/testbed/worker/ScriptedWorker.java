package io.mycelium.testbed.worker;

import io.mycelium.actors.node.Capacity;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.api.NodeId;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.peer.NodeChannels;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.peer.Wire;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.machine.egress.Egress;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.LinkSettings;
import io.mycelium.node.link.Frame;
import io.mycelium.node.worker.KnownMembers;
import io.mycelium.node.worker.LinkCalls;
import io.mycelium.node.worker.Uplink;
import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.support.WorkerFleet;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A link with the key of a stopped worker, on which a test sends what no worker would. */
final class ScriptedWorker implements Uplink.Listener, AutoCloseable {
  private final NodeIdentity identity;
  private final String name;
  private final KnownMembers members;
  private final Uplink uplink;
  private final LinkCalls calls;
  private final String start = VersionGate.startName(UUID.randomUUID());
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final List<String> refusals = new CopyOnWriteArrayList<>();
  private final Duration clockError;
  private int sessions;

  ScriptedWorker(WorkerFleet.Worker worker, Duration clockError) {
    FleetDirectory directory = FleetDirectory.open(worker.directory()).orElseThrow();
    this.clockError = clockError;
    this.name = worker.name();
    this.identity = directory.identity(name);
    MutualTls tls = new MutualTls(identity, _ -> true);
    Transport transport =
        Transport.tls(tls.context(), certificate -> new NodeId(tls.nodeOf(certificate)));
    this.members =
        new KnownMembers(
            id(),
            directory.node(name),
            new NodeChannels(transport, transport, (_, _, wire) -> wire.close()),
            new SporeBoard(),
            new LinkSettings(Egress.DIRECT, false));
    this.uplink = new Uplink(members, this, System::nanoTime, new SecureRandom());
    this.calls = new LinkCalls(uplink::send);
    uplink.start();
    var _ = timer.scheduleWithFixedDelay(uplink::tick, 0, 1, TimeUnit.SECONDS);
  }

  NodeId id() {
    return new NodeId(identity.nodeId());
  }

  LinkCalls calls() {
    return calls;
  }

  boolean send(Frame frame) {
    return uplink.send(frame);
  }

  /** How many sessions it has had. */
  synchronized int sessions() {
    return sessions;
  }

  /** What the gateway has said against it. */
  String refusals() {
    return String.join("\n", refusals);
  }

  /** Opens a channel to the founder. */
  Wire open(int purpose) throws IOException {
    return members.connect(new NodeId(members.gateways().getFirst().id()), purpose);
  }

  @Override
  public Frame.Hello hello(long incarnation, long session) {
    return new Frame.Hello(
        ProgramVersion.CURRENT.toString(),
        name,
        "any",
        start,
        incarnation,
        session,
        "",
        new Capacity(1, 1 << 20, 1 << 20),
        InstantSource.system().millis() + clockError.toMillis());
  }

  @Override
  public synchronized void connected(boolean open) {
    sessions += open ? 1 : 0;
  }

  @Override
  public void received(Frame frame) {
    switch (frame) {
      case Frame.Reply reply -> calls.replied(reply);
      case Frame.Failed failed -> calls.failed(failed);
      default -> {}
    }
  }

  @Override
  public void waiting(String reason) {
    refusals.add(reason);
  }

  @Override
  public void ended(Frame.Refused why) {
    refusals.add(why.reason());
  }

  @Override
  public void close() {
    timer.close();
    try {
      uplink.leave();
    } catch (InterruptedException e) {
      throw TestProcesses.interrupted(e);
    }
  }
}
