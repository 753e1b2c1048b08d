package io.mycelium.node.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.service.MemberReport;
import io.mycelium.actors.service.ServiceRouting.Endpoint;
import io.mycelium.actors.service.ServiceRouting.Table;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.SparePorts;
import io.mycelium.node.api.Metric;
import io.mycelium.runtime.stream.Link;
import io.mycelium.runtime.stream.MemoryLink;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/** A member that listens for the service {@code web}, a peer, and replicas on both. */
final class TwoMembers implements AutoCloseable {
  static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  static final NodeId HERE = new NodeId("a".repeat(64));
  static final NodeId THERE = new NodeId("b".repeat(64));
  static final int MAX_CLIENTS = 8;

  final Map<TaskId, Integer> running = new ConcurrentHashMap<>();
  final Set<NodeId> members = new CopyOnWriteArraySet<>(Set.of(HERE, THERE));
  final AtomicInteger handshakes = new AtomicInteger();
  final ServicePorts here;
  final ServicePorts there;
  final int port;

  private final BlockingQueue<MemberReport> reports = new LinkedBlockingQueue<>();
  private final Map<Endpoint, ServerSocket> servers = new HashMap<>();
  private final List<Closeable> sockets = new ArrayList<>();
  private long serial;

  TwoMembers(Path folder, Duration holdLimit) throws IOException {
    this.here = member(HERE, folder, holdLimit);
    this.there = member(THERE, folder, holdLimit);
    this.port = SparePorts.next();
  }

  private ServicePorts member(NodeId node, Path folder, Duration holdLimit) {
    return new ServicePorts(
        new AddressSettings(
            "localhost",
            List.of("127.0.0.1"),
            folder.resolve(node.value()),
            2 * MAX_CLIENTS,
            holdLimit,
            Duration.ofSeconds(30)),
        view(node),
        task -> running.containsKey(task) ? OptionalInt.of(running.get(task)) : OptionalInt.empty(),
        (_, report) -> reports.add(report));
  }

  Members view(NodeId node) {
    return new Members() {
      @Override
      public NodeId self() {
        return node;
      }

      @Override
      public boolean has(NodeId other) {
        return members.contains(other);
      }

      @Override
      public boolean isReachable(NodeId other) {
        return has(other);
      }

      @Override
      public Link connect(NodeId other) {
        handshakes.incrementAndGet();
        List<Link> ends = MemoryLink.pair();
        there.accept(node, ends.getLast());
        return ends.getFirst();
      }
    };
  }

  Endpoint replica(boolean remote) throws IOException {
    ServerSocket server = new ServerSocket(0, 50, LOOPBACK);
    server.setSoTimeout(30_000);
    Endpoint endpoint =
        new Endpoint(
            new TaskId("service.web." + servers.size()),
            remote ? THERE : HERE,
            "zone",
            server.getLocalPort(),
            Version.parse("1.0.0"));
    sockets.add(server);
    servers.put(endpoint, server);
    running.put(endpoint.task(), endpoint.port());
    return endpoint;
  }

  ServerSocket server(Endpoint replica) {
    return Objects.requireNonNull(servers.get(replica));
  }

  /** Sends the next table, and returns its confirmation. */
  MemberReport route(Endpoint... endpoints) throws InterruptedException {
    here.use(new Table("web", ++serial, port, List.of(endpoints)));
    return awaitReport(report -> report.serial() == serial);
  }

  MemberReport awaitReport(Predicate<MemberReport> wanted) throws InterruptedException {
    MemberReport report = reports.take();
    return wanted.test(report) ? report : awaitReport(wanted);
  }

  Socket connect() throws IOException {
    return kept(new Socket(LOOPBACK, port));
  }

  Socket accept(Endpoint replica) throws IOException {
    return kept(server(replica).accept());
  }

  private Socket kept(Socket socket) throws IOException {
    sockets.add(socket);
    socket.setSoTimeout(30_000);
    return socket;
  }

  void awaitMetric(String name, int value) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(2))
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(
            () ->
                assertThat(here.metrics())
                    .filteredOn(each -> each.name().equals("service_" + name))
                    .extracting(Metric::value)
                    .containsExactly((double) value));
  }

  @Override
  public void close() {
    sockets.forEach(Listeners::close);
    here.tables().forEach(old -> here.use(new Table(old.service(), Long.MAX_VALUE, 0, List.of())));
    here.close();
    there.close();
  }
}
