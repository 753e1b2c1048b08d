package io.mycelium.machine.lease;

import com.typesafe.config.Config;
import io.mycelium.runtime.confinement.NodeLease;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** The rules for the length and the start of a node's lease. */
final class LeaseRules {
  /** The time between the expiry of a lease and the earliest removal of its node. */
  private static final Duration MARGIN = Duration.ofSeconds(2);

  /** Less than the second between two probes, so that each answered probe is stored at once. */
  private static final Duration MAX_UNSTORED = Duration.ofMillis(900);

  /** The same deadline differs by so much, because it comes from readings of two clocks. */
  private static final Duration JITTER = Duration.ofMillis(1);

  /** Leaves a worker the time to notice a silent gateway and reach another. */
  private static final Duration MIN_OF_WORKER = Duration.ofSeconds(6);

  private LeaseRules() {}

  /** Whether a stored lease need not be replaced: it ends a little sooner, and lists no attempt. */
  static boolean standsFor(NodeLease stored, NodeLease now) {
    long longer = now.untilNanos() - stored.untilNanos();
    return stored.continuing().isEmpty()
        && now.continuing().isEmpty()
        && longer > -JITTER.toNanos()
        && longer < MAX_UNSTORED.toNanos();
  }

  /** The cluster removes a silent member after failure detection and the resolver's wait. */
  static Duration length(Config config) {
    Duration removal =
        config
            .getDuration("pekko.cluster.failure-detector.acceptable-heartbeat-pause")
            .plus(SplitResolver.stableAfter(config));
    Duration quarter = removal.dividedBy(4);
    return removal.minus(quarter.compareTo(MARGIN) < 0 ? quarter : MARGIN);
  }

  /** A worker's lease: a member's, unless a slot's lease could expire first. */
  static Duration ofWorker(Duration ofMember, Duration slotLease) {
    Duration beforeExpiry = slotLease.multipliedBy(2).dividedBy(3).minus(MARGIN);
    return Collections.max(
        List.of(MIN_OF_WORKER, Collections.min(List.of(ofMember, beforeExpiry))));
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
