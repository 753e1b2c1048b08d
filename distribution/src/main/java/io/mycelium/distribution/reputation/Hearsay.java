package io.mycelium.distribution.reputation;

import io.mycelium.api.NodeId;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Other nodes' complaints about a peer that carry no proof. Together they weigh at most 30 % of all
 * evidence, so they can lower a node's expectation of the peer by at most 30 %.
 *
 * @param complaints the last one of each reporter, oldest first
 */
record Hearsay(List<Heard> complaints) {
  static final Hearsay NONE = new Hearsay(List.of());

  /** The most reporters that are remembered against one peer. */
  static final int MAX_REPORTERS = 8;

  /** The most reporters of one network that count. */
  static final int MAX_REPORTERS_PER_PLACE = 2;

  /** The largest share of hearsay in the sum of hearsay and observed evidence. */
  private static final double MAX_SHARE = 0.3;

  /**
   * One complaint.
   *
   * @param place the network of the reporter
   */
  record Heard(NodeId reporter, String place, Instant at) {}

  /** The network of an address: the first 24 bits of IPv4, the first 48 of IPv6. */
  static String placeOf(InetAddress address) {
    byte[] bytes = address.getAddress();
    return HexFormat.of().formatHex(bytes, 0, bytes.length == 4 ? 3 : 6);
  }

  Hearsay plus(Heard heard) {
    Stream<Heard> others =
        complaints.stream().filter(each -> !each.reporter().equals(heard.reporter()));
    List<Heard> all = Stream.concat(others, Stream.of(heard)).toList();
    return new Hearsay(all.subList(Math.max(0, all.size() - MAX_REPORTERS), all.size()));
  }

  /**
   * The observed evidence with the complaints added.
   *
   * @param trust how far a reporter is believed, from 0 to 1
   */
  Evidence addedTo(Evidence seen, ToDoubleFunction<NodeId> trust, Instant now) {
    if (complaints.isEmpty()) {
      return seen;
    }
    Map<String, Integer> counted = new HashMap<>();
    double bad = 0;
    for (Heard heard : complaints) {
      if (counted.merge(heard.place(), 1, Integer::sum) <= MAX_REPORTERS_PER_PLACE) {
        Duration age = Duration.between(heard.at(), now);
        bad +=
            trust.applyAsDouble(heard.reporter())
                * new Evidence(0, PeerRecord.LIE_WEIGHT)
                    .after(age, PeerRecord.INTEGRITY_HALF_LIFE)
                    .bad();
      }
    }
    double most = seen.weight() * MAX_SHARE / (1 - MAX_SHARE);
    return seen.plus(0, Math.min(bad, most));
  }
}
