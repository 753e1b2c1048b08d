package io.mycelium.node.address;

import io.mycelium.api.TaskId;
import io.mycelium.node.api.Metric;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Admits and counts the connections that clients make to one service on this member. */
final class ServiceConnections {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceConnections.class);

  private final Balancer balancer;
  private final Semaphore permits;
  private final int limit;
  private final Runnable becameBusy;
  private final Set<ClientConnection> connections = ConcurrentHashMap.newKeySet();
  private int open;
  private int peak;
  private boolean busy;
  private long accepted;
  private long refused;

  /**
   * @param permits the node's free connections
   * @param becameBusy runs for the first connection after {@link #takePeak} has returned 0
   */
  ServiceConnections(Balancer balancer, Semaphore permits, int limit, Runnable becameBusy) {
    this.balancer = balancer;
    this.permits = permits;
    this.limit = limit;
    this.becameBusy = becameBusy;
  }

  /** Serves a client on a thread of its own, or resets its connection at the limit. */
  synchronized void accept(Socket socket) {
    // Services without a replica must leave room for those that work, and for others that wake.
    boolean waitsWithMany = balancer.table().endpoints().isEmpty() && open > limit / 16;
    if (open >= limit
        || (waitsWithMany && permits.availablePermits() <= limit)
        || !permits.tryAcquire()) {
      if (Long.bitCount(++refused) == 1) {
        LOG.warn(
            "service {} has refused {} connections at the limit of {} for a service and {} for the node; check its replicas, or raise MYCELIUM_HEAP",
            balancer.table().service(),
            refused,
            limit,
            2 * limit);
      }
      SocketLink.close(socket);
      return;
    }
    accepted++;
    open++;
    peak = Math.max(peak, open);
    Thread.startVirtualThread(() -> serve(socket));
    if (!busy) {
      busy = true;
      becameBusy.run();
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      ClientConnection connection = new ClientConnection(new SocketLink(socket), balancer);
      connections.add(connection);
      try {
        connection.run();
      } finally {
        connections.remove(connection);
      }
    } catch (IOException e) {
      LOG.debug("a client left at once: {}", e.toString());
    } finally {
      ended();
    }
  }

  private synchronized void ended() {
    open--;
    permits.release();
  }

  void tick() {
    Map<TaskId, Integer> surplus = balancer.surplus();
    forEach(connection -> connection.tick(surplus));
  }

  /** Closes the connections whose requests are answered; returns how many are still open. */
  int stop() {
    forEach(ClientConnection::stop);
    synchronized (this) {
      return open;
    }
  }

  void forEach(Consumer<ClientConnection> action) {
    connections.forEach(action);
  }

  /** The most connections that were open at once since the last call. */
  synchronized int takePeak() {
    int most = peak;
    peak = open;
    busy = most > 0;
    return most;
  }

  /** Whether there was a connection since {@link #takePeak} last returned 0. */
  synchronized boolean isBusy() {
    return busy;
  }

  synchronized List<Metric> metrics(boolean listening) {
    return List.of(
        metric("listening", "1 if this member listens on the service's port", listening ? 1 : 0),
        metric(
            "endpoints",
            "Healthy replicas that this member knows",
            balancer.table().endpoints().size()),
        metric("open_connections", "Connections of clients, open or waiting", open),
        metric("connections_total", "Accepted connections of clients", (double) accepted),
        metric("refused_connections_total", "Connections reset at the limit", (double) refused),
        metric(
            "unserved_connections_total",
            "Connections reset for lack of a replica",
            (double) balancer.unserved()),
        metric(
            "failed_connects_total",
            "Failed attempts to connect to a replica",
            (double) balancer.failedConnects()));
  }

  private Metric metric(String name, String help, double value) {
    Metric.Type type = name.endsWith("_total") ? Metric.Type.COUNTER : Metric.Type.GAUGE;
    return new Metric(
        "service_" + name, help, type, Map.of("service", balancer.table().service()), value);
  }
}
