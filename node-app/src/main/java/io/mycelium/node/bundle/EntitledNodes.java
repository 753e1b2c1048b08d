package io.mycelium.node.bundle;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.machine.settings.DataPlaneSettings;
import io.mycelium.node.wiring.NodeContext;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Gives restricted bundles to the nodes that the operator has entitled, and all others to all. */
public final class EntitledNodes implements BundleAccess {
  private final Map<NamePattern, DataPlaneSettings.Entitled> entitled;
  private final Function<Digest, Optional<Declaration>> releases;
  private final Function<NodeId, Optional<String>> zones;

  /**
   * @param releases the release with a root, as far as this node knows
   * @param zones the zone that a node declares
   */
  EntitledNodes(
      Map<NamePattern, DataPlaneSettings.Entitled> entitled,
      Function<Digest, Optional<Declaration>> releases,
      Function<NodeId, Optional<String>> zones) {
    this.entitled = entitled;
    this.releases = releases;
    this.zones = zones;
  }

  /** By the settings, the release log and the cards of a node. */
  public static EntitledNodes of(NodeContext context) {
    return new EntitledNodes(
        context.settings().dataPlane().entitled(),
        root -> context.registry().firstManifest(root).map(known -> known.manifest().declaration()),
        // This node's own card may not be published yet.
        asker ->
            asker.equals(context.node())
                ? Optional.of(context.settings().zone())
                : context.card(asker).map(card -> card.facts().zone()));
  }

  @Override
  public Optional<String> refusal(Digest root, NodeId asker) {
    Optional<Declaration> release = releases.apply(root);
    if (release.isEmpty()) {
      return Optional.of("this node does not yet know the release of bundle %s".formatted(root));
    }
    if (!release.get().restricted() || isEntitled(release.get(), asker)) {
      return Optional.empty();
    }
    return Optional.of(
        "%s is restricted, and node %s is not entitled to it: see mycelium.data-plane.entitled"
            .formatted(release.get().component(), asker));
  }

  private boolean isEntitled(Declaration release, NodeId asker) {
    Optional<String> zone = zones.apply(asker);
    return entitled.entrySet().stream()
        .filter(each -> each.getKey().matches(release.component()))
        .map(Map.Entry::getValue)
        .anyMatch(
            each ->
                each.nodes().contains(asker) || zone.filter(each.zones()::contains).isPresent());
  }
}
