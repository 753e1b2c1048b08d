package io.mycelium.testbed;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** The faults that {@link RandomFaults} draws from. Each comes with a probe that it took effect. */
public enum FaultKind {
  /** SIGKILL for the JVM of a node. */
  KILL_NODE,
  /** SIGKILL for a warden. */
  KILL_WARDEN,
  /** SIGSTOP for the JVM of a node. */
  FREEZE_NODE,
  /** SIGSTOP for all processes of a host. */
  FREEZE_HOST,
  /** A host loses power. */
  POWER_OFF,
  /** The largest minority is cut off from the other nodes; store and client stay reachable. */
  PARTITION,
  /** The packets from one host to the other nodes are dropped. */
  ONE_WAY_PARTITION,
  /** The cluster port of a host is blocked. */
  BLOCK_PORT,
  /** The packets of a host are delayed. */
  DELAY,
  /** A host loses a fifth of its packets. */
  PACKET_LOSS,
  /** The disk of a host is full. */
  FULL_DISK,
  /** No node reaches Cassandra. */
  STORE_AWAY;

  private static final Duration DELAYED_BY = Duration.ofMillis(150);
  private static final int LOSS_PERCENT = 20;
  private static final int LOSS_PROBES = 50;
  private static final int CASSANDRA_PORT = 9042;
  private static final int CONNECT_MS = 500;
  private static final int SLOW_CONNECT_MS = 10_000;

  /** A fault in force, and a probe of its effect. */
  record Injected(Runnable undo, BooleanSupplier hasFired) {
    Injected(Fault fault, BooleanSupplier hasFired) {
      this(fault::undo, hasFired);
    }

    /** For a fault whose method fails unless it sees the effect. */
    Injected(Fault fault) {
      this(fault, () -> true);
    }
  }

  /** Injects the fault at the first node of the list, which holds all nodes in any order. */
  Injected inject(HostFleet fleet, List<HostNode> nodes) {
    HostNode node = nodes.getFirst();
    Host host = node.host();
    List<Host> all = nodes.stream().map(HostNode::host).toList();
    int minority = (all.size() - 1) / 2;
    BooleanSupplier isCutOff = () -> !connects(all.getLast(), host, HostNode.CLUSTER_PORT);
    return switch (this) {
      case KILL_NODE -> {
        node.kill();
        yield new Injected(() -> {}, () -> true);
      }
      case KILL_WARDEN -> new Injected(node.killWarden());
      case FREEZE_NODE -> new Injected(node.freeze(), () -> !node.isReady());
      case FREEZE_HOST -> new Injected(host.freeze(), () -> !node.isReady());
      case POWER_OFF -> new Injected(host.powerOff(), isCutOff);
      case PARTITION ->
          new Injected(
              fleet
                  .network()
                  .partition(all.subList(0, minority), all.subList(minority, all.size())),
              isCutOff);
      case ONE_WAY_PARTITION ->
          new Injected(
              fleet.network().partitionOneWay(List.of(host), all.subList(1, all.size())), isCutOff);
      case BLOCK_PORT -> new Injected(host.blockPort(HostNode.CLUSTER_PORT), isCutOff);
      case DELAY -> new Injected(host.delay(DELAYED_BY), () -> isSlow(fleet.client(), host));
      case PACKET_LOSS ->
          new Injected(
              host.losePackets(LOSS_PERCENT),
              () ->
                  IntStream.range(0, LOSS_PROBES)
                      .anyMatch(_ -> !connects(fleet.client(), host, HostNode.API_PORT)));
      case FULL_DISK -> new Injected(host.fillDisk());
      case STORE_AWAY ->
          new Injected(
              fleet.store().isolate(),
              () -> !connects(fleet.client(), fleet.store(), CASSANDRA_PORT));
    };
  }

  private static boolean isSlow(Host from, Host to) {
    long begun = System.nanoTime();
    return connects(from, to, HostNode.API_PORT, SLOW_CONNECT_MS)
        && System.nanoTime() - begun >= DELAYED_BY.toNanos();
  }

  private static boolean connects(Host from, Host to, int port) {
    return connects(from, to, port, CONNECT_MS);
  }

  private static boolean connects(Host from, Host to, int port, int limitMs) {
    try (Socket socket = from.socket()) {
      socket.connect(new InetSocketAddress(to.address(), port), limitMs);
      return true;
    } catch (IOException dropped) {
      return false;
    }
  }

  /** The name used in reports, for example {@code power-off}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
