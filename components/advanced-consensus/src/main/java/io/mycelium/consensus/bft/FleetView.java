package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import io.mycelium.api.Members;
import io.mycelium.api.NodeId;
import java.util.Comparator;
import java.util.List;

/**
 * What one member knows about the fleet that the group must agree on.
 *
 * @param successors who should be the members; empty if they should stay as they are
 * @param ratings the nodes with a bad reputation as a download source
 */
record FleetView(List<Member> successors, List<Rating> ratings) implements Encodable {
  static final FleetView NONE = new FleetView(List.of(), List.of());
  static final int MAX_RATINGS = 8;

  /** The reputation of a node that has sent nothing yet. */
  private static final double NEUTRAL = 0.5;

  /** A reputation in percent of a stranger's. */
  record Rating(NodeId node, int percent) implements Encodable {
    @Override
    public void write(Encoder out) {
      out.node(node).small(percent);
    }
  }

  /** Rates the worst sources in steps of ten, so that small changes cause no new report. */
  static List<Rating> ratingsOf(List<Members.Member> fleet) {
    return fleet.stream()
        .map(
            node ->
                new Rating(node.node(), 10 * (int) Math.round(10 * node.reputation() / NEUTRAL)))
        .filter(rating -> rating.percent() < 100)
        .sorted(Comparator.comparingInt(Rating::percent))
        .limit(MAX_RATINGS)
        .toList();
  }

  static FleetView read(Decoder in) {
    FleetView view =
        new FleetView(
            Member.readAll(in), in.list(MAX_RATINGS, _ -> new Rating(in.node(), in.small())));
    require(
        view.ratings.stream()
                .filter(each -> each.percent() < 100)
                .map(Rating::node)
                .distinct()
                .count()
            == view.ratings.size(),
        "a rating is repeated or not below 100");
    return view;
  }

  @Override
  public void write(Encoder out) {
    out.list(successors).list(ratings);
  }
}
