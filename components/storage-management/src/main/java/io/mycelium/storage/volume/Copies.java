package io.mycelium.storage.volume;

import io.mycelium.api.NodeId;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where the copies of a volume are.
 *
 * <p>INVARIANT: each node in {@code current} has every acknowledged write, and the primary is one
 * of them.
 *
 * @param epoch grows each time a node starts to serve the volume
 * @param nodes all that have a copy or are to get one
 * @param note the last problem or rebuild, for people
 */
public record Copies(
    NodeId primary, long epoch, List<NodeId> nodes, List<NodeId> current, String note) {
  private static final int MAX_NOTE_LENGTH = 300;

  /** A new volume, whose other copies are still to be made. */
  public static Copies of(NodeId primary, List<NodeId> others) {
    return new Copies(
        primary,
        0,
        Stream.concat(Stream.of(primary), others.stream()).toList(),
        List.of(primary),
        "");
  }

  /** Starts an epoch. */
  public Copies servedBy(NodeId node) {
    if (!current.contains(node)) {
      throw new VolumeException(
          VolumeException.Reason.UNAVAILABLE, "the copy on %s is out of date".formatted(node));
    }
    return new Copies(node, epoch + 1, nodes, current, note);
  }

  public Copies withCurrent(NodeId node) {
    return nodes.contains(node)
        ? new Copies(primary, epoch, nodes, with(current, node), note)
        : this;
  }

  public Copies withStale(NodeId node) {
    return new Copies(primary, epoch, nodes, without(current, node), note);
  }

  /** Puts a node without a copy in the place of another. */
  public Copies replacing(NodeId lost, NodeId next) {
    return nodes.contains(lost) && !nodes.contains(next)
        ? new Copies(primary, epoch, with(without(nodes, lost), next), without(current, lost), note)
        : this;
  }

  public Copies noting(String text) {
    String cut = text.substring(0, Math.min(text.length(), MAX_NOTE_LENGTH));
    return new Copies(primary, epoch, nodes, current, cut);
  }

  private static List<NodeId> with(List<NodeId> nodes, NodeId node) {
    return Stream.concat(nodes.stream(), Stream.of(node)).distinct().toList();
  }

  private static List<NodeId> without(List<NodeId> nodes, NodeId node) {
    return nodes.stream().filter(each -> !each.equals(node)).toList();
  }
}
