package io.mycelium.node.boot;

import io.mycelium.api.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The time for which this member has run without a break, and the members that it has seen. Tasks
 * use both to recognise a time without members. Thread-safe.
 */
final class Presence {
  /** A worker's lease may end in a freeze of this length. */
  private static final Duration MIN_BREAK = Duration.ofSeconds(5);

  private final InstantSource clock;
  private final Supplier<Set<NodeId>> members;
  private final Set<NodeId> seen = new HashSet<>();
  private Instant since;
  private Instant observed;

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
    }
    observed = now;
    return Duration.between(since, now);
  }

  /** The cluster has removed a crashed member by the time that its tasks ask. */
  synchronized boolean wasMember(NodeId node) {
    return seen.contains(node);
  }
}
