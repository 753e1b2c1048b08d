package io.mycelium.node.boot;

import io.mycelium.api.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The time for which the fleet has had a member without a break, as far as this member knows, and
 * the members that it has seen. Tasks use both to recognise a time without members. Thread-safe.
 */
final class Presence {
  /** The route by which a member asks another for its uptime, in milliseconds. */
  static final String ROUTE = "GET uptime";

  /** Each member passes on what it has learnt, so a few are enough. */
  private static final int MAX_ASKED = 3;

  /** A worker's lease may end in a freeze of this length. */
  private static final Duration MIN_BREAK = Duration.ofSeconds(5);

  private final InstantSource clock;
  private final Supplier<Set<NodeId>> members;
  private final Set<NodeId> seen = new HashSet<>();
  private Instant since;
  private Instant observed;
  private boolean hasAsked;

  /** Takes the time of day, since no other clock shows that the whole machine was suspended. */
  Presence(InstantSource clock, Supplier<Set<NodeId>> members) {
    this.clock = clock;
    this.members = members;
    this.since = clock.instant();
    this.observed = since;
  }

  /** Must be called about once a second. */
  synchronized void observe() {
    var _ = uptime();
    seen.addAll(members.get());
  }

  synchronized Duration uptime() {
    Instant now = clock.instant();
    if (Duration.between(observed, now).abs().compareTo(MIN_BREAK) >= 0) {
      since = now;
      hasAsked = false;
    }
    observed = now;
    return Duration.between(since, now);
  }

  /**
   * Learns whether other members ran during this one's start or freeze. Blocks.
   *
   * @param ask gives a member's uptime; empty if it does not answer
   */
  void askOthers(Stream<NodeId> others, Function<NodeId, Optional<Duration>> ask) {
    Instant before;
    synchronized (this) {
      var _ = uptime();
      if (hasAsked) {
        return;
      }
      before = since;
    }
    others
        .limit(MAX_ASKED)
        .flatMap(member -> ask.apply(member).stream())
        .max(Comparator.naturalOrder())
        .ifPresent(longest -> extend(before, longest));
  }

  /** An answer from before a freeze says nothing about that freeze. */
  private synchronized void extend(Instant asked, Duration others) {
    Duration own = uptime();
    if (since.equals(asked)) {
      hasAsked = true;
      since = observed.minus(Collections.max(List.of(own, others)));
    }
  }

  /** The cluster has removed a crashed member by the time that its tasks ask. */
  synchronized boolean wasMember(NodeId node) {
    return seen.contains(node);
  }
}
