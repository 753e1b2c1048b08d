package io.mycelium.node.address;

import io.mycelium.actors.service.ServiceRouting.Endpoint;
import io.mycelium.actors.service.ServiceRouting.Table;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Deadline;
import io.mycelium.runtime.stream.Link;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses a replica for each connection of one service, and counts the connections of each. */
final class Balancer {
  private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);

  /** A replica whose connect has failed is the last choice for this long. */
  private static final Duration AVOIDED_FOR = Duration.ofSeconds(5);

  private static final Duration RETRY_AFTER = Duration.ofMillis(250);

  /** An open connection to a replica. */
  record Upstream(Endpoint endpoint, Link link) {}

  private final Members members;
  private final ReplicaLinks links;
  private final Duration holdLimit;
  private final Map<TaskId, Integer> open = new HashMap<>();
  private final Map<TaskId, Deadline> avoided = new HashMap<>();
  private final LongAdder failedConnects = new LongAdder();
  private final LongAdder unserved = new LongAdder();
  private volatile Table table;
  private volatile Set<Endpoint> listed;
  private int turn;

  Balancer(Table table, Members members, ReplicaLinks links, Duration holdLimit) {
    this.table = table;
    this.listed = Set.copyOf(table.endpoints());
    this.members = members;
    this.links = links;
    this.holdLimit = holdLimit;
  }

  Table table() {
    return table;
  }

  /** INVARIANT: after this returns, no replica outside of the table joins {@link #inUse}. */
  synchronized void use(Table next) {
    table = next;
    listed = Set.copyOf(next.endpoints());
    avoided.values().removeIf(Deadline::isOver);
    notifyAll();
  }

  /** Whether the replica should get further requests. */
  boolean isUsable(Endpoint endpoint) {
    return listed.contains(endpoint) && members.isReachable(endpoint.node());
  }

  /** For each usable replica, its connections beyond an even share and one more. */
  synchronized Map<TaskId, Integer> surplus() {
    Map<TaskId, Integer> counts = new HashMap<>();
    listed.stream()
        .filter(each -> isUsable(each) && !isAvoided(each))
        .forEach(each -> counts.put(each.task(), open.getOrDefault(each.task(), 0)));
    int total = counts.values().stream().mapToInt(Integer::intValue).sum();
    counts.replaceAll((_, count) -> count - Math.ceilDiv(total, counts.size()) - 1);
    return counts;
  }

  /** Whether the replica's node has left the fleet, possibly without closing its connections. */
  boolean isLost(Upstream upstream) {
    NodeId node = upstream.endpoint().node();
    return !node.equals(members.self()) && !members.has(node);
  }

  synchronized List<TaskId> inUse() {
    return open.keySet().stream().sorted().toList();
  }

  long failedConnects() {
    return failedConnects.sum();
  }

  /** The connections for which no replica was found. */
  long unserved() {
    return unserved.sum();
  }

  /** Tries the replicas in turn, and waits for new ones, until the hold limit. */
  Upstream connect() throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(holdLimit);
    Set<Endpoint> tried = new HashSet<>();
    while (true) {
      Endpoint endpoint = reserve(tried, deadline);
      try {
        return new Upstream(endpoint, links.connect(endpoint));
      } catch (IOException | RuntimeException e) {
        LOG.debug("cannot connect to {}: {}", endpoint.task(), e.toString());
        tried.add(endpoint);
        failed(endpoint);
      }
    }
  }

  /** Ends a connection; {@code finished} if both of its directions have ended in order. */
  void release(Upstream upstream, boolean finished) {
    if (finished) {
      links.recycle(upstream.endpoint().node(), upstream.link());
    } else {
      upstream.link().close();
    }
    unreserve(upstream.endpoint());
  }

  private synchronized Endpoint reserve(Set<Endpoint> tried, Deadline deadline)
      throws IOException, InterruptedException {
    while (!deadline.isOver() && table.port() != 0) {
      List<Endpoint> candidates = new ArrayList<>(table.endpoints());
      candidates.removeIf(tried::contains);
      if (!candidates.isEmpty()) {
        Collections.rotate(candidates, turn++);
        Endpoint best =
            Collections.min(
                candidates,
                Comparator.comparing((Endpoint each) -> !members.isReachable(each.node()))
                    .thenComparing(this::isAvoided)
                    .thenComparing(each -> open.getOrDefault(each.task(), 0)));
        open.merge(best.task(), 1, Integer::sum);
        return best;
      }
      TimeUnit.NANOSECONDS.timedWait(
          this, (tried.isEmpty() ? deadline.left() : RETRY_AFTER).toNanos());
      tried.clear();
    }
    unserved.increment();
    throw new IOException("no replica of %s accepts connections".formatted(table.service()));
  }

  private boolean isAvoided(Endpoint endpoint) {
    Deadline until = avoided.get(endpoint.task());
    return until != null && !until.isOver();
  }

  private synchronized void failed(Endpoint endpoint) {
    failedConnects.increment();
    avoided.put(endpoint.task(), Deadline.after(AVOIDED_FOR));
    unreserve(endpoint);
  }

  private synchronized void unreserve(Endpoint endpoint) {
    open.computeIfPresent(endpoint.task(), (_, count) -> count == 1 ? null : count - 1);
  }
}
