package io.mycelium.node.api.bundle;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * The nodes that are to hold a copy of a bundle. In each zone, entitled nodes that have it come
 * first, then those with room, then the others; ties are ordered differently for each bundle.
 *
 * @param places the nodes, zone by zone
 * @param shortages a message for each zone that has too few nodes
 */
record CopyPlan(List<Place> places, List<String> shortages) {
  /** Copies the lists. */
  CopyPlan {
    places = List.copyOf(places);
    shortages = List.copyOf(shortages);
  }

  /**
   * A node that takes bundles.
   *
   * @param entitled whether it may have this bundle
   * @param holds whether it has the bundle
   * @param fits whether it has the free disk space for the bundle
   */
  record Place(NodeId node, String zone, boolean entitled, boolean holds, boolean fits) {}

  /** Chooses nodes in these zones, or in all zones if none is given. */
  static CopyPlan of(List<Place> nodes, List<String> zones, int copies, Digest root) {
    Comparator<Place> better =
        Comparator.comparing(Place::holds)
            .thenComparing(Place::fits)
            .reversed()
            .thenComparing(place -> rank(root, place.node()));
    List<Place> chosen = new ArrayList<>();
    List<String> shortages = new ArrayList<>();
    for (String zone :
        new TreeSet<>(zones.isEmpty() ? nodes.stream().map(Place::zone).toList() : zones)) {
      List<Place> there =
          nodes.stream()
              .filter(place -> place.zone().equals(zone) && place.entitled())
              .sorted(better)
              .limit(copies)
              .toList();
      chosen.addAll(there);
      if (there.size() < copies) {
        shortages.add(
            ("zone '%s' has %d nodes that are eligible for this bundle, but %d copies were"
                    + " requested")
                .formatted(zone, there.size(), copies));
      }
    }
    return new CopyPlan(chosen, shortages);
  }

  private static Digest rank(Digest root, NodeId node) {
    return Digest.of((root.hex() + node.value()).getBytes(StandardCharsets.US_ASCII));
  }
}
