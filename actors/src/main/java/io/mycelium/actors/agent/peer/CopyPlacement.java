package io.mycelium.actors.agent.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Where the copies of a bundle belong. Nodes with the same view get the same answers, so they need
 * no coordinator to add copies or to delete them.
 */
public final class CopyPlacement {
  private CopyPlacement() {}

  /** A node and its zone. */
  public record Place(NodeId node, String zone) {}

  /**
   * The nodes that should fetch the bundle, so that there are enough copies in as many zones as
   * possible.
   *
   * @param candidates the other nodes that could take it
   */
  static List<NodeId> missing(
      Digest root, Collection<Place> holders, Collection<Place> candidates, int copies) {
    Set<String> zones =
        holders.stream().map(Place::zone).collect(Collectors.toCollection(HashSet::new));
    if (zones.size() >= copies) {
      return List.of();
    }
    List<Place> ranked = ranked(root, candidates);
    Set<NodeId> chosen = new LinkedHashSet<>();
    for (Place place : ranked) {
      if (zones.size() < copies && zones.add(place.zone())) {
        chosen.add(place.node());
      }
    }
    for (Place place : ranked) {
      if (holders.size() + chosen.size() < copies) {
        chosen.add(place.node());
      }
    }
    return List.copyOf(chosen);
  }

  /**
   * The order in which holders have to keep the bundle: first one of each zone, so that eviction
   * does not undo what {@link #missing} asks for.
   */
  public static List<NodeId> keepers(Digest root, Collection<Place> holders) {
    List<Place> ranked = ranked(root, holders);
    Set<String> zones = new HashSet<>();
    Set<NodeId> order = new LinkedHashSet<>();
    for (Place place : ranked) {
      if (zones.add(place.zone())) {
        order.add(place.node());
      }
    }
    ranked.forEach(place -> order.add(place.node()));
    return List.copyOf(order);
  }

  /** Another order for each bundle, the same on all nodes. */
  private static List<Place> ranked(Digest root, Collection<Place> places) {
    Map<Digest, Place> byRank = new TreeMap<>();
    for (Place place : places) {
      byte[] name = place.node().value().getBytes(StandardCharsets.US_ASCII);
      ByteBuffer both = ByteBuffer.allocate(Digest.BYTES + name.length).put(root.bytes()).put(name);
      byRank.put(Digest.of(both.flip()), place);
    }
    return List.copyOf(byRank.values());
  }
}
