package io.mycelium.machine.lease;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.Reachability;
import org.apache.pekko.cluster.UniqueAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Applies {@link Split} to the cluster, and downs the members that give way once the reports have
 * not changed for {@code stable-after}. Pekko's resolver would down both ends of a bad link, so it
 * waits longer, and only ends a split that never settles. Not thread-safe.
 */
public final class SplitResolver {
  private static final Logger LOG = LoggerFactory.getLogger(SplitResolver.class);
  private static final String STABLE_AFTER = "pekko.cluster.split-brain-resolver.stable-after";
  private static final String OWN_STABLE_AFTER = "pekko.cluster.mycelium-stable-after";
  private static final int PEKKO_WAITS_TIMES = 5;

  /** After a longer time between two ticks this process was paused, and its reports are old. */
  private static final Duration MAX_GAP = Duration.ofSeconds(3);

  private final Cluster cluster;
  private final Duration stableAfter;
  private Split<UniqueAddress> split = new Split<>(new LinkedHashMap<>(), Set.of(), Map.of());
  private Set<UniqueAddress> losers = Set.of();
  private long changedNanos;
  private long tickNanos;

  SplitResolver(ActorSystem<?> system) {
    this.cluster = Cluster.get(system);
    this.stableAfter = stableAfter(system.settings().config());
  }

  /**
   * The settings of a member, with the longer wait for Pekko's resolver. That one can't be
   * replaced, since Pekko lets only members with the same resolver join each other.
   */
  public static Config settings(Config member) {
    Duration own = stableAfter(member);
    return member
        .withValue(OWN_STABLE_AFTER, ConfigValueFactory.fromAnyRef(own))
        .withValue(
            STABLE_AFTER, ConfigValueFactory.fromAnyRef(own.multipliedBy(PEKKO_WAITS_TIMES)));
  }

  static Duration stableAfter(Config config) {
    return config.getDuration(config.hasPath(OWN_STABLE_AFTER) ? OWN_STABLE_AFTER : STABLE_AFTER);
  }

  /** Acts on the current reports; returns the members to which this one must give way. */
  Set<UniqueAddress> tick(long nanos) {
    Split<UniqueAddress> next = split.next(members(), reports());
    Set<UniqueAddress> nextLosers = next.losers();
    if (!nextLosers.equals(losers)
        || !next.counting().equals(split.counting())
        || nanos - tickNanos > MAX_GAP.toNanos()) {
      changedNanos = nanos;
    }
    UniqueAddress self = cluster.selfUniqueAddress();
    if (nextLosers.contains(self) && !losers.contains(self)) {
      LOG.warn("this node is to give way, unless these reports end: {}", next.reports());
    }
    split = next;
    losers = nextLosers;
    tickNanos = nanos;
    if (!losers.isEmpty() && nanos - changedNanos >= stableAfter.plus(delay()).toNanos()) {
      resolve();
      changedNanos = nanos;
    }
    return split.winnersOver(self, losers);
  }

  /**
   * How much later than usual the members give way. One end of a bad link may be about to lose its
   * other links too, and the other end must then stay.
   */
  Duration delay() {
    return split.isDisputed(losers) ? stableAfter : Duration.ZERO;
  }

  private void resolve() {
    if (losers.contains(cluster.selfUniqueAddress()) || !split.canGoOnWithout(losers)) {
      LeaseKeeper.halt("it is not on the side of a split that goes on: " + split.reports());
    }
    LOG.warn("downing {}, because of these reports: {}", losers, split.reports());
    losers.forEach(loser -> cluster.down(loser.address()));
  }

  private SequencedMap<UniqueAddress, Split.Stage> members() {
    Map<MemberStatus, Split.Stage> stages =
        Map.of(
            MemberStatus.joining(), Split.Stage.JOINING,
            MemberStatus.weaklyUp(), Split.Stage.JOINING,
            MemberStatus.up(), Split.Stage.UP,
            MemberStatus.leaving(), Split.Stage.LEAVING,
            MemberStatus.exiting(), Split.Stage.EXITING);
    SequencedMap<UniqueAddress, Split.Stage> members = new LinkedHashMap<>();
    for (Member member : cluster.state().getMembers()) {
      if (stages.containsKey(member.status())) {
        members.put(member.uniqueAddress(), stages.get(member.status()));
      }
    }
    return members;
  }

  // Pekko's public state says which members are unreachable, but not for whom.
  private Set<Split.Report<UniqueAddress>> reports() {
    Reachability known = cluster.readView().reachability();
    return CollectionConverters.asJava(known.records()).stream()
        .filter(record -> !known.isReachable(record.observer(), record.subject()))
        .map(record -> new Split.Report<>(record.observer(), record.subject()))
        .collect(Collectors.toSet());
  }
}
