package io.mycelium.node.boot;

import io.mycelium.actors.fleet.PromotionSettings;
import io.mycelium.actors.role.RoleReporter;
import io.mycelium.actors.spore.CardSigner;
import java.lang.management.ManagementFactory;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.cluster.typed.Cluster;

/** Wires this node's reports to the fleet supervisor, and its ledger of witnesses. */
final class RoleWiring {
  private RoleWiring() {}

  /** Starts to report; the shard regions must be running. */
  static void start(NodeContext context, CardSigner signer) {
    RoleReporter.Ports ports =
        new RoleReporter.Ports(
            context.entities(),
            signer,
            context.spores(),
            WitnessFile.open(context.folders().root()),
            context.registry()::verified,
            PromotionSettings.from(context.system().settings().config()),
            Cluster.get(context.system()).selfMember().uniqueAddress().longUid(),
            ManagementFactory.getRuntimeMXBean()::getUptime);
    var _ =
        context
            .system()
            .systemActorOf(RoleReporter.create(ports), "role", DispatcherSelector.blocking());
  }
}
