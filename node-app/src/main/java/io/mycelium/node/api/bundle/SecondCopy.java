package io.mycelium.node.api.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.Comparator;
import java.util.List;

/** Chooses the nodes that may take the second copy of a new bundle. */
final class SecondCopy {
  private SecondCopy() {}

  /**
   * The entitled nodes, best first: one that has the bundle, one with room, one in another zone.
   * Among equals the order differs for each bundle.
   */
  static List<NodeId> candidates(List<CopyPlan.Place> others, String ownZone, Digest root) {
    return others.stream()
        .filter(CopyPlan.Place::entitled)
        .sorted(
            Comparator.comparing(CopyPlan.Place::holds)
                .thenComparing(CopyPlan.Place::fits)
                .thenComparing(place -> !place.zone().equals(ownZone))
                .reversed()
                .thenComparing(
                    place -> Digest.of((root.hex() + place.node().value()).getBytes(UTF_8))))
        .map(CopyPlan.Place::node)
        .toList();
  }
}
