package io.mycelium.machine.lease;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** How long a node's lease lasts, and from which moment. */
final class LeaseRules {
  /** The time between the expiry of a lease and the earliest removal of its node. */
  private static final Duration MARGIN = Duration.ofSeconds(2);

  private LeaseRules() {}

  /** The cluster removes a silent member after failure detection and the resolver's wait. */
  static Duration length(Config config) {
    Duration removal =
        config
            .getDuration("pekko.cluster.failure-detector.acceptable-heartbeat-pause")
            .plus(config.getDuration("pekko.cluster.split-brain-resolver.stable-after"));
    Duration quarter = removal.dividedBy(4);
    return removal.minus(quarter.compareTo(MARGIN) < 0 ? quarter : MARGIN);
  }

  /**
   * The last moment at which the node was on the side that the resolver keeps: the majority, or the
   * half with the lowest address.
   *
   * @param contacts the last contact with each member, the node itself included, by address
   */
  static <T> T lastMajority(List<T> contacts, Comparator<T> time) {
    List<T> latestFirst = contacts.stream().sorted(time.reversed()).toList();
    int half = contacts.size() / 2;
    boolean halfIsEnough =
        contacts.size() % 2 == 0
            && time.compare(contacts.getFirst(), latestFirst.get(half - 1)) >= 0;
    return latestFirst.get(halfIsEnough ? half - 1 : half);
  }
}
