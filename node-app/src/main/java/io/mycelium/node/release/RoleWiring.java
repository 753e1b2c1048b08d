package io.mycelium.node.release;

import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.fleet.PromotionSettings;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.role.RoleNeeds;
import io.mycelium.actors.role.RoleReporter;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.warden.WardenState;
import io.mycelium.node.wiring.NodeContext;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires this node's reports to the fleet supervisor, and its ledger of witnesses. */
public final class RoleWiring {
  private static final Logger LOG = LoggerFactory.getLogger(RoleWiring.class);

  private RoleWiring() {}

  /** Starts to report; the shard regions must be running. */
  public static void start(NodeContext context, Supplier<MemoryReading> memory) {

    AtomicReference<List<FleetView.ReleaseFacts>> preloaded = new AtomicReference<>(List.of());
    Runnable read = () -> preloaded.set(RoleNeeds.preloaded(context.registry()));
    var _ = context.registry().listen(read);
    read.run();
    RoleReporter.Ports ports =
        new RoleReporter.Ports(
            context.entities(),
            context.self().signer(),
            context.spores(),
            WitnessFile.open(context.folders().root()),
            context.registry()::verified,
            PromotionSettings.from(context.config()),
            () -> lacksAWitness(context) ? restarting(context) : Set.of(),
            Cluster.get(context.system()).selfMember().uniqueAddress().longUid(),
            ManagementFactory.getRuntimeMXBean()::getUptime,
            facts ->
                RoleNeeds.of(
                    Objects.requireNonNull(preloaded.get()),
                    memory.get().slots().stream()
                        .map(slot -> slot.slot().component())
                        .collect(Collectors.toSet()),
                    facts.holdings()::mayHold));
    var _ =
        context
            .system()
            .systemActorOf(RoleReporter.create(ports), "role", DispatcherSelector.blocking());
  }

  private static boolean lacksAWitness(NodeContext context) {
    return !context.reach().get().members().containsAll(context.spores().witnesses().nodes());
  }

  /** A JVM on a busy machine can take longer to join the cluster than a loss is tolerated. */
  private static Set<NodeId> restarting(NodeContext context) {
    try {
      NodeNames known = context.names().get();
      return WardenState.read(context.self().directory().root())
          .filter(WardenState::isRunning)
          .stream()
          .flatMap(warden -> warden.nodes().stream())
          .filter(node -> !node.isReady() && !node.isHeld())
          .flatMap(node -> known.find(node.name()).stream())
          .map(NodeId::new)
          .collect(Collectors.toSet());
    } catch (WardenException | UncheckedIOException e) {
      LOG.debug("the state of the warden can't be read", e);
      return Set.of();
    }
  }
}
