package io.mycelium.node.boot;

import io.mycelium.cluster.FleetShards;
import io.mycelium.machine.join.ClusterFormation;
import io.mycelium.machine.join.ClusterRecord;
import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.machine.warden.MemberAddress;
import io.mycelium.persistence.SharedRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies {@link ClusterFormation} to this node's cluster. One thread calls {@link #tick}. */
final class ClusterKeeper {
  /** How often {@link #tick} is called. */
  static final Duration TICK = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(ClusterKeeper.class);

  private final BasicNetworking networking;
  private final Cluster cluster;
  private final ClusterFormation formation;
  private Optional<List<MemberAddress>> joining = Optional.empty();
  private List<ClusterRecord.Seed> members = List.of();
  private long ticks;

  ClusterKeeper(BasicNetworking networking, SharedRecords store, String node) {
    this.networking = networking;
    this.cluster = Cluster.get(networking.system());
    this.formation =
        new ClusterFormation(
            store, new ClusterRecord.Seed(node, networking.artery()), System::nanoTime);
  }

  void tick() {
    List<ClusterRecord.Seed> up = new ArrayList<>();
    boolean listed = false;
    for (Member member : cluster.state().getMembers()) {
      listed |= member.uniqueAddress().equals(cluster.selfMember().uniqueAddress());
      if (member.status().equals(MemberStatus.up())) {
        up.add(seed(member));
      }
    }
    if (up.contains(seed(cluster.selfMember()))) {
      asMember(up);
    } else if (!listed && members.isEmpty()) {
      asCandidate();
    }
  }

  private void asMember(List<ClusterRecord.Seed> up) {
    boolean due = ticks++ % ClusterFormation.BEAT.dividedBy(TICK) == 0 || !up.equals(members);
    members = up;
    if (due && !formation.asMember(up)) {
      // An orderly stop would write events, perhaps into a journal that is older than this node.
      LeaseKeeper.halt(
          "other members form a cluster without this node, or the journal was replaced");
    }
  }

  private void asCandidate() {
    Optional<List<MemberAddress>> seeds = formation.asCandidate();
    if (seeds.isPresent() && !seeds.equals(joining)) {
      joining = seeds;
      LOG.info(
          "{}",
          seeds.get().isEmpty()
              ? "forming the cluster: no other member runs"
              : "joining the cluster at " + seeds.get());
      var _ = networking.join(seeds.get());
    }
  }

  private static ClusterRecord.Seed seed(Member member) {
    return new ClusterRecord.Seed(
        FleetShards.nodeOf(member).orElse(""), BasicNetworking.addressOf(member));
  }
}
