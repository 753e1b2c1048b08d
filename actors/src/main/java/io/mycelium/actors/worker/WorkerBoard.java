package io.mycelium.actors.worker;

import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.api.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** The workers of the fleet as this member has last heard of them. Thread-safe. */
public final class WorkerBoard {
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Map<NodeId, Worker> workers = Map.of();

  /** Whether a worker has a session. */
  public enum Presence {
    /** The worker has a session with a reachable member. */
    CONNECTED,
    /** The worker has had no session for a short time, and may still run tasks. */
    SILENT,
    /** The worker has had no session for longer than its lease. */
    GONE
  }

  /**
   * One worker.
   *
   * @param gateway the exchange of the member with its last session
   * @param session the number of that session
   * @param version the version of its program
   */
  public record Worker(
      NodeCard card,
      ActorRef<GatewayMessage> gateway,
      long session,
      String version,
      Presence presence) {
    /** Whether messages can reach the worker. */
    public boolean isConnected() {
      return presence == Presence.CONNECTED;
    }

    /** Sends the worker an encoded frame; delivery is at most once. */
    public void deliver(byte[] frame) {
      gateway.tell(new GatewayMessage.Deliver(card.node(), card.incarnation(), session, frame));
    }
  }

  /** All workers; the same object until something changes. */
  public Map<NodeId, Worker> current() {
    return workers;
  }

  /** One worker, in any presence. */
  public Optional<Worker> find(NodeId node) {
    return Optional.ofNullable(workers.get(node));
  }

  /** One worker, if messages can reach it. */
  public Optional<Worker> connected(NodeId node) {
    return find(node).filter(Worker::isConnected);
  }

  /** The cards of the workers that messages can reach. */
  public Stream<NodeCard> connectedCards() {
    return workers.values().stream().filter(Worker::isConnected).map(Worker::card);
  }

  /** Calls back on the thread that changed the board, until closed; must not block. */
  public SporeBoard.Listening listen(Runnable changed) {
    listeners.add(changed);
    return () -> listeners.remove(changed);
  }

  /** Replaces the content. */
  public void show(Map<NodeId, Worker> now) {
    workers = Map.copyOf(now);
    listeners.forEach(Runnable::run);
  }
}
