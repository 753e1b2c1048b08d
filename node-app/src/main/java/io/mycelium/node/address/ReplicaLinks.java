package io.mycelium.node.address;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.service.ServiceRouting.Endpoint;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.stream.Link;
import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to replicas on any node. Links to other nodes are kept for the next connection, because
 * a TLS handshake costs more than most requests.
 */
final class ReplicaLinks {
  static final Duration KEPT_FOR = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaLinks.class);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);
  private static final int MAX_KEPT_PER_NODE = 32;

  /** A data plane drops connections when it has too many that are not authenticated yet. */
  private static final int MAX_HANDSHAKES_PER_NODE = 4;

  private record Kept(Link link, CompletableFuture<Boolean> taken) {}

  private record Pool(Deque<Kept> kept, Semaphore handshakes) {}

  private final Members members;
  private final LocalReplicas local;
  private final Map<NodeId, Pool> pools = new ConcurrentHashMap<>();

  ReplicaLinks(Members members, LocalReplicas local) {
    this.members = members;
    this.local = local;
  }

  /** Returns once the replica has accepted the connection. */
  Link connect(Endpoint to) throws IOException, InterruptedException {
    if (to.node().equals(members.self())) {
      return local.connect(to.task());
    }
    Link link = take(to.node());
    String refusal;
    try {
      link.write(to.task().value().getBytes(UTF_8));
      refusal = Links.readText(link, ANSWER_LIMIT);
    } catch (IOException e) {
      LOG.debug("dropping the links to {}: {}", to.node().shortForm(), e.toString());
      link.close();
      // The node may have restarted, and then its other links are dead too.
      pool(to.node()).kept().forEach(kept -> kept.taken().complete(false));
      throw e;
    }
    if (!refusal.isEmpty()) {
      keep(to.node(), link);
      throw new IOException(refusal);
    }
    return new CarriedLink(link);
  }

  /** Takes back a connection whose directions have both ended in order. */
  void recycle(NodeId node, Link link) {
    if (link instanceof CarriedLink(Link carrier)) {
      keep(node, carrier);
    } else {
      link.close();
    }
  }

  private Link take(NodeId node) throws IOException, InterruptedException {
    Pool pool = pool(node);
    for (Kept kept = pool.kept().poll(); kept != null; kept = pool.kept().poll()) {
      if (kept.taken().complete(true)) {
        return kept.link();
      }
    }
    if (!pool.handshakes().tryAcquire(ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new IOException("earlier handshakes with the node have not ended");
    }
    try {
      return members.connect(node);
    } finally {
      pool.handshakes().release();
    }
  }

  private void keep(NodeId node, Link link) {
    Deque<Kept> all = pool(node).kept();
    if (all.size() >= MAX_KEPT_PER_NODE) {
      link.close();
      return;
    }
    Kept kept = new Kept(link, Links.closeAfter(link, KEPT_FOR));
    all.push(kept);
    var _ = kept.taken().thenRun(() -> all.remove(kept));
  }

  private Pool pool(NodeId node) {
    if (!pools.containsKey(node)) {
      // Nodes come and go. A link that is put into a dropped pool still ends after its time.
      pools
          .values()
          .removeIf(
              pool ->
                  pool.kept().isEmpty()
                      && pool.handshakes().availablePermits() == MAX_HANDSHAKES_PER_NODE);
    }
    return pools.computeIfAbsent(
        node,
        _ -> new Pool(new ConcurrentLinkedDeque<>(), new Semaphore(MAX_HANDSHAKES_PER_NODE, true)));
  }
}
