package io.mycelium.testbed;

import static io.mycelium.testbed.FaultProbes.connects;
import static java.util.function.Predicate.not;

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
  /** No node reaches the store. */
  STORE_AWAY,
  /** SIGSTOP for one server of the store of a {@linkplain HostFleet#lasting lasting} fleet. */
  STORE_SILENT,
  /** The wall clock of a host of a lasting fleet steps forwards, and back at the end. */
  CLOCK_AHEAD,
  /** The wall clock of a host of a lasting fleet steps backwards, and forwards at the end. */
  CLOCK_BEHIND,
  /** A host of the store loses power. */
  STORE_POWER_OFF,
  /** The disk of a host of the store is full. */
  STORE_FULL_DISK;

  /** One step is within the minute by which the clocks of a fleet may differ. */
  private static final List<Duration> STEPS =
      List.of(Duration.ofSeconds(20), Duration.ofMinutes(5), Duration.ofHours(2));

  private static final Duration DELAYED_BY = Duration.ofMillis(150);
  private static final int LOSS_PERCENT = 20;
  private static final int LOSS_PROBES = 50;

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

  /**
   * Injects the fault at the first node of the list, which holds all nodes in any order.
   *
   * @param variant chooses the step of a clock and the host of the store; not negative
   */
  Injected inject(HostFleet fleet, List<HostNode> nodes, int variant) {
    Duration step = STEPS.get(variant % STEPS.size());
    Host store = fleet.stores().get(variant % fleet.stores().size());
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
      case DELAY ->
          new Injected(
              host.delay(DELAYED_BY), () -> FaultProbes.isSlow(fleet.client(), host, DELAYED_BY));
      case PACKET_LOSS ->
          new Injected(
              host.losePackets(LOSS_PERCENT),
              () ->
                  IntStream.range(0, LOSS_PROBES)
                      .anyMatch(_ -> !connects(fleet.client(), host, HostNode.API_PORT)));
      case FULL_DISK -> new Injected(host.fillDisk());
      case STORE_AWAY -> cutOffStores(fleet);
      case STORE_SILENT ->
          new Injected(store.freeze(), () -> FaultProbes.isSilent(store, fleet.storePort()));
      case CLOCK_AHEAD -> stepClock(node, step);
      case CLOCK_BEHIND -> stepClock(node, step.negated());
      case STORE_POWER_OFF ->
          new Injected(store.powerOff(), () -> !connects(fleet.client(), store, fleet.storePort()));
      case STORE_FULL_DISK -> new Injected(store.fillDisk());
    };
  }

  private static Injected stepClock(HostNode node, Duration by) {
    return new Injected(node.host().stepClock(by), () -> FaultProbes.showsOffset(node, by));
  }

  private static Injected cutOffStores(HostFleet fleet) {
    List<Host> stores = fleet.stores();
    List<Host> others = fleet.network().hosts().stream().filter(not(stores::contains)).toList();
    return new Injected(
        fleet.network().partition(stores, others),
        () -> stores.stream().noneMatch(each -> connects(fleet.client(), each, fleet.storePort())));
  }

  /** The name used in reports, for example {@code power-off}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
