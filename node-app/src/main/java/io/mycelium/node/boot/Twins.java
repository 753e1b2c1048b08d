package io.mycelium.node.boot;

import io.mycelium.cluster.FleetShards;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Detects that this node already runs at another address, for example because its directory was
 * copied. Of two such members the older one stays.
 */
final class Twins {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

  private Twins() {}

  /**
   * The reason why this member must not start, if any. Blocks until an older member with the same
   * node id answers or all are removed, as soon happens to the old member of a moved machine.
   */
  static Optional<String> refusal(BasicNetworking networking, String name) {
    Cluster cluster = Cluster.get(networking.system());
    for (Optional<Member> older = older(cluster); older.isPresent(); older = older(cluster)) {
      if (networking.answers(BasicNetworking.addressOf(older.get()), ANSWER_LIMIT).join()) {
        return Optional.of(
            "%s runs already at %s, so one of the two directories is a copy; on the machine with the copy, run 'mycelium down', move the directory away, and join with a new token"
                .formatted(name, BasicNetworking.addressOf(older.get()).host()));
      }
    }
    return Optional.empty();
  }

  private static Optional<Member> older(Cluster cluster) {
    Member self = cluster.selfMember();
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .filter(each -> FleetShards.nodeOf(each).equals(FleetShards.nodeOf(self)))
        .filter(each -> each.status().equals(MemberStatus.up()))
        .filter(each -> !each.address().equals(self.address()) && each.isOlderThan(self))
        .findFirst();
  }
}
