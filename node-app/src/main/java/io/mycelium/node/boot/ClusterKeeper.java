package io.mycelium.node.boot;

import io.mycelium.cluster.FleetShards;
import io.mycelium.machine.join.BadLinks;
import io.mycelium.machine.join.ClusterFormation;
import io.mycelium.machine.join.ClusterRecord;
import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.machine.warden.MemberAddress;
import io.mycelium.persistence.SharedRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@link ClusterFormation} to this node's cluster. The node joins only once it reaches all
 * recorded members, since a bad link would end it again. One thread calls {@link #tick}.
 */
final class ClusterKeeper {
  /** How often {@link #tick} is called. */
  static final Duration TICK = Duration.ofMillis(500);

  private static final Duration PROBE_LIMIT = Duration.ofSeconds(5);
  private static final Logger LOG = LoggerFactory.getLogger(ClusterKeeper.class);

  private final BasicNetworking networking;
  private final Cluster cluster;
  private final ClusterFormation formation;
  private final String node;
  private final SeedProbes probes;
  private final SeedProbes running;
  private final BadLinks links;
  private volatile List<MemberAddress> unreached = List.of();
  private Optional<List<String>> reported = Optional.empty();
  private Optional<List<MemberAddress>> joining = Optional.empty();
  private List<ClusterRecord.Seed> members = List.of();
  private long ticks;

  ClusterKeeper(BasicNetworking networking, SharedRecords store, String node) {
    this.networking = networking;
    this.cluster = Cluster.get(networking.system());
    this.formation =
        new ClusterFormation(
            store, new ClusterRecord.Seed(node, networking.artery()), System::nanoTime);
    this.node = node;
    this.probes = new SeedProbes(seed -> networking.answers(seed, PROBE_LIMIT), TICK);
    this.running = new SeedProbes(seed -> networking.answersAsMember(seed, PROBE_LIMIT), TICK);
    this.links = new BadLinks(store);
  }

  /** Why the node stays out of a cluster that it reaches in part, if it does. For any thread. */
  Optional<String> badLink() {
    String addresses =
        unreached.stream()
            .map(seed -> NodeAddress.bracketed(seed.host()) + ":" + seed.port())
            .collect(Collectors.joining(", "));
    return Optional.of(addresses)
        .filter(all -> !all.isEmpty())
        .map(
            "it reaches some members, but has no link to %s, and joins once it has; check the network and the firewalls in both directions"
                ::formatted);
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
    if (!unreached.isEmpty()) {
      formation.heardMember();
    }
    Optional<List<MemberAddress>> seeds = formation.asCandidate();
    if (seeds.isPresent() && !seeds.equals(joining) && reachesAll(seeds.get())) {
      joining = seeds;
      LOG.info(
          "{}",
          seeds.get().isEmpty()
              ? "forming the cluster: no other member runs"
              : "joining the cluster at " + seeds.get());
      var _ = networking.join(seeds.get());
    }
  }

  private boolean reachesAll(List<MemberAddress> seeds) {
    SeedProbes.Result result = probes.round(seeds);
    boolean isPartial =
        !result.unreached().isEmpty() && !running.round(result.reached()).reached().isEmpty();
    unreached = isPartial ? result.unreached() : List.of();
    Optional<List<String>> nodes = Optional.of(formation.nodesAt(unreached));
    if (!nodes.equals(reported) && links.report(node, nodes.get())) {
      reported = nodes;
      badLink().ifPresent(why -> LOG.warn("this node waits: {}", why));
    }
    return nodes.equals(reported) && result.reached().equals(seeds);
  }

  private static ClusterRecord.Seed seed(Member member) {
    return new ClusterRecord.Seed(
        FleetShards.nodeOf(member).orElse(""), BasicNetworking.addressOf(member));
  }
}
