package io.mycelium.node.api.node;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.actors.capability.Cpus;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.runtime.exec.Sandbox;
import java.util.List;

/** The capabilities of a node as they are shown. */
final class CapabilityView {
  private CapabilityView() {}

  /** The node with its capabilities, and a remedy for each missing one, once it has reported. */
  static Resource with(Resource node, CapabilityBoard board) {
    NodeId id = new NodeId(node.name());
    Resource shown = board.of(id).map(all -> node.with(facts(all))).orElse(node);
    return board.offerOf(id).map(offer -> shown.with(facts(offer))).orElse(shown);
  }

  /** The node, marked if it has reported that it takes no programs, or runs them unconfined. */
  static Resource marked(Resource node, CapabilityBoard board) {
    String remedy = board.sandboxRemedy(new NodeId(node.name())).orElse("");
    if (Sandbox.refusesPrograms(remedy)) {
      return node.with(new NodeFacts.NoPrograms(remedy));
    }
    return Sandbox.isUnconfined(remedy) ? node.with(new NodeFacts.Unconfined(true)) : node;
  }

  private static NodeFacts facts(NodeOffer offer) {
    return new NodeFacts.Offer(
        offer.labels(),
        (double) offer.milliCpus() / Cpus.ONE,
        (double) offer.claimedMilliCpus() / Cpus.ONE);
  }

  private static NodeFacts facts(List<Capability> all) {
    return new NodeFacts.Capabilities(
        all.stream().filter(Capability::isPresent).map(Capability::name).toList(),
        all.stream()
            .filter(capability -> !capability.isPresent())
            .map(missing -> new NodeFacts.MissingCapability(missing.name(), missing.remedy()))
            .toList());
  }
}
