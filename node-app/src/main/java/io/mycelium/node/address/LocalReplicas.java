package io.mycelium.node.address;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.stream.Link;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects this member and its peers to the replicas that run on this node, and to nothing else.
 */
public final class LocalReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);
  private static final Duration IDLE_LIMIT = ReplicaLinks.KEPT_FOR.multipliedBy(2);

  private final Function<TaskId, OptionalInt> ports;
  private final Semaphore permits;
  private final Map<Link, NodeId> peers = new ConcurrentHashMap<>();

  /**
   * @param ports the port that this node gave to the running attempt of a task
   * @param permits the node's free connections
   */
  public LocalReplicas(Function<TaskId, OptionalInt> ports, Semaphore permits) {
    this.ports = ports;
    this.permits = permits;
  }

  /** A table's port is not used: another program may have it since the replica ended. */
  Link connect(TaskId task) throws IOException {
    OptionalInt port =
        TaskOrigin.claimedBy(task) instanceof TaskOrigin.Replica
            ? ports.apply(task)
            : OptionalInt.empty();
    return SocketLink.toLoopback(
        port.orElseThrow(() -> new IOException(task + " is no replica that runs on this node")));
  }

  /** Serves a peer's connections, one after the other, on a thread of its own. */
  public void accept(NodeId from, Link peer) {
    if (!permits.tryAcquire()) {
      peer.close();
      return;
    }
    peers.put(peer, from);
    Thread.startVirtualThread(
        () -> {
          try (peer) {
            String task = Links.readText(peer, IDLE_LIMIT);
            while (true) {
              task = serve(peer, new TaskId(task));
            }
          } catch (IOException | IllegalArgumentException e) {
            LOG.debug("a link from {} ended: {}", from.shortForm(), e.toString());
          } finally {
            peers.remove(peer);
            permits.release();
          }
        });
  }

  /** Serves one connection, and returns the task that the peer names next. */
  private String serve(Link peer, TaskId task) throws IOException {
    Link replica;
    try {
      replica = connect(task);
    } catch (IOException e) {
      peer.write(("refused: " + e.getMessage()).getBytes(UTF_8));
      return Links.readText(peer, IDLE_LIMIT);
    }
    try (replica) {
      peer.write(new byte[0]);
      Link client = new CarriedLink(peer);
      CompletableFuture<Boolean> responses =
          CompletableFuture.supplyAsync(() -> copy(replica, client), Thread::startVirtualThread);
      if (!copy(client, replica)) {
        var _ = responses.join();
        throw new IOException("the connection to %s was aborted".formatted(task));
      }
      // Reading on notices a peer that closes the link while the replica is silent.
      return Links.readText(peer, IDLE_LIMIT, responses.thenRun(replica::close));
    }
  }

  /** Returns whether the direction has ended in order. */
  private static boolean copy(Link from, Link to) {
    try {
      for (Optional<byte[]> chunk = from.read(); Links.pass(chunk, to); chunk = from.read()) {
        if (chunk.isEmpty()) {
          return true;
        }
      }
    } catch (IOException e) {
      LOG.debug("a peer's connection was aborted: {}", e.toString());
      from.close();
      to.close();
    }
    return false;
  }

  /** Closes the links of these nodes. */
  public void disconnect(Predicate<NodeId> gone) {
    peers.forEach(
        (link, node) -> {
          if (gone.test(node)) {
            link.close();
          }
        });
  }
}
