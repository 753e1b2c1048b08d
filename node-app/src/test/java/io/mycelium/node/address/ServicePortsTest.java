package io.mycelium.node.address;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.service.MemberReport;
import io.mycelium.actors.service.ServiceRouting.Endpoint;
import io.mycelium.actors.service.ServiceRouting.Table;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.stream.Link;
import io.mycelium.runtime.stream.MemoryLink;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real sockets on loopback, of which the test holds both ends. */
@Timeout(60)
final class ServicePortsTest {
  private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
  private static final String HEAD = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n";

  @TempDir private Path folder;
  private TwoMembers fleet;

  @BeforeEach
  void start() throws IOException {
    fleet = new TwoMembers(folder, Duration.ofMinutes(1));
  }

  @AfterEach
  void stop() {
    fleet.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void halfClose_ofEitherEnd_leavesTheOtherDirection_andTheLinkIsReused(boolean remote)
      throws Exception {
    Endpoint replica = fleet.replica(remote);
    assertThat(fleet.route(replica).address()).isEqualTo("localhost:" + fleet.port);

    for (int first = 0; first < 2; first++) {
      List<Socket> ends = List.of(fleet.connect(), fleet.accept(replica));
      for (int from : List.of(first, 1 - first)) {
        passes("hello", ends.get(from), ends.get(1 - from));
        ends.get(from).shutdownOutput();
        assertEnded(ends.get(1 - from));
      }
      fleet.awaitMetric("open_connections", 0);
    }

    assertThat(fleet.handshakes).hasValue(remote ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reset_ofEitherEnd_reachesTheOtherAsAReset(boolean remote) throws Exception {
    Endpoint replica = fleet.replica(remote);
    fleet.route(replica);

    for (int first = 0; first < 2; first++) {
      List<Socket> ends = List.of(fleet.connect(), fleet.accept(replica));
      passes("a part", ends.get(first), ends.get(1 - first));
      SocketLink.close(ends.get(first));
      assertReset(ends.get(1 - first));
    }

    fleet.awaitMetric("open_connections", 0);
  }

  @Test
  void slowReader_stopsTheWriter_andGetsEveryByte() throws Exception {
    Endpoint replica = fleet.replica(true);
    fleet.route(replica);
    SplittableRandom random = new SplittableRandom(45);
    CRC32 sent = new CRC32();
    try (SocketChannel client =
            SocketChannel.open(new InetSocketAddress(TwoMembers.LOOPBACK, fleet.port));
        Selector writable = Selector.open()) {
      Socket server = fleet.accept(replica);
      client.configureBlocking(false).register(writable, SelectionKey.OP_WRITE);
      byte[] block = new byte[1 << 16];
      long total = 0;
      do {
        random.nextBytes(block);
        int count = client.write(ByteBuffer.wrap(block));
        sent.update(block, 0, count);
        total += count;
        assertThat(total).isLessThan(128 << 20);
      } while (writable.select(_ -> {}, 100) > 0);
      client.shutdownOutput();

      CRC32 received = new CRC32();
      received.update(server.getInputStream().readAllBytes());
      assertThat(received.getValue()).isEqualTo(sent.getValue());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keptAliveConnection_changesItsReplica_onlyBetweenRequests(boolean remote) throws Exception {
    Endpoint one = fleet.replica(remote);
    Endpoint two = fleet.replica(!remote);
    fleet.route(one);
    Socket client = fleet.connect();
    Socket first = fleet.accept(one);
    passes(GET, client, first);
    passes(HEAD, first, client);

    assertThat(fleet.route(two).inUse()).containsExactly(one.task());
    passes("v1", first, client);
    assertEnded(first);
    client.getOutputStream().write(GET.getBytes(UTF_8));
    Socket second = fleet.accept(two);
    assertReads(GET, second);
    passes(HEAD + "v2", second, client);

    fleet.route(one);
    assertEnded(second);
    client.shutdownOutput();
    assertEnded(client);
  }

  @Test
  void otherProtocol_keepsItsReplica_alsoAfterTheRemoval() throws Exception {
    Endpoint replica = fleet.replica(false);
    fleet.route(replica);
    Socket client = fleet.connect();
    Socket server = fleet.accept(replica);

    fleet.here.use(new Table("web", 9, 0, List.of()));
    fleet.here.use(new Table("web", 8, fleet.port, List.of(replica)));

    assertThat(fleet.awaitReport(report -> report.serial() == 9).inUse())
        .containsExactly(replica.task());
    assertThat(fleet.awaitReport(_ -> true).serial()).isEqualTo(9);
    assertThat(fleet.there.whyTaken(fleet.port)).isEmpty();
    passes("PING\r\n", client, server);

    client.close();
    server.close();
    fleet.awaitMetric("open_connections", 0);
    fleet.here.refresh();
    fleet.here.refresh();
    assertThat(fleet.awaitReport(report -> report.connections() == 0).inUse()).isEmpty();
    assertThat(fleet.here.tables()).isEmpty();
  }

  @Test
  void firstConnection_isReportedAndHeld_untilAReplicaAccepts() throws Exception {
    Endpoint ended = fleet.replica(false);
    Endpoint deaf = fleet.replica(true);
    Endpoint healthy = fleet.replica(true);
    fleet.running.remove(ended.task());
    fleet.server(deaf).close();
    fleet.route();

    fleet.connect().getOutputStream().write(GET.getBytes(UTF_8));
    fleet.awaitReport(report -> report.connections() == 1);
    fleet.route(ended, healthy, deaf);

    assertReads(GET, fleet.accept(healthy));
    passes(GET, fleet.connect(), fleet.accept(healthy));
    fleet.awaitMetric("failed_connects_total", 2);
  }

  @Test
  void connection_withoutAReplicaInTime_isReset() throws Exception {
    try (TwoMembers hasty = new TwoMembers(folder, Duration.ofMillis(20))) {
      hasty.route();

      assertThatThrownBy(() -> hasty.connect().getInputStream().read())
          .hasMessageContaining("reset");
      hasty.awaitMetric("unserved_connections_total", 1);
    }
  }

  @Test
  void connections_areSpreadEvenly_upToTheLimit() throws Exception {
    Endpoint one = fleet.replica(false);
    Endpoint two = fleet.replica(true);
    fleet.route(one, two);

    for (int open = 0; open < TwoMembers.MAX_CLIENTS; open += 2) {
      fleet.connect();
      fleet.connect();
      fleet.accept(one);
      fleet.accept(two);
    }

    assertThatThrownBy(() -> fleet.connect().getInputStream().read()).hasMessageContaining("reset");
    fleet.awaitMetric("refused_connections_total", 1);
  }

  @Test
  void connection_toANodeThatLeftTheFleet_isReset() throws Exception {
    Endpoint replica = fleet.replica(true);
    fleet.route(replica);
    Socket client = fleet.connect();
    passes(GET, client, fleet.accept(replica));

    fleet.members.remove(TwoMembers.THERE);

    assertReset(client);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void halfClosedConnection_thatStaysSilent_ends(boolean byClient) throws Exception {
    Endpoint replica = fleet.replica(true);
    Members view = fleet.view(TwoMembers.HERE);
    Balancer balancer =
        new Balancer(
            new Table("web", 1, 1, List.of(replica)),
            view,
            new ReplicaLinks(view, new LocalReplicas(_ -> OptionalInt.empty(), new Semaphore(0))),
            Duration.ofMinutes(1));
    List<Link> client = MemoryLink.pair();
    ClientConnection connection = new ClientConnection(client.getFirst(), balancer);
    Thread thread = Thread.startVirtualThread(connection::run);

    Socket server = fleet.accept(replica);
    if (byClient) {
      client.getLast().finish();
    } else {
      server.close();
    }
    while (!thread.join(Duration.ofMillis(1))) {
      IntStream.range(0, 50).forEach(_ -> connection.tick(new HashMap<>()));
    }

    assertThat(balancer.inUse()).isEmpty();
  }

  @Test
  void peer_reachesOnlyRunningReplicas() throws Exception {
    int port = fleet.replica(true).port();
    fleet.running.put(new TaskId("resident.db.1"), port);

    try (Link link = fleet.view(TwoMembers.HERE).connect(TwoMembers.THERE)) {
      for (String asked : List.of("resident.db.1", "service.web.7", Integer.toString(port))) {
        link.write(asked.getBytes(UTF_8));
        assertThat(link.read().orElseThrow()).asString(UTF_8).contains("is no replica");
      }
      link.write(("127.0.0.1:" + port).getBytes(UTF_8));
      assertThatThrownBy(link::read).isInstanceOf(IOException.class);
    }
  }

  @Test
  void port_ofAnotherFleet_isReported_andTakenOnceItIsFree() throws Exception {
    fleet.there.use(new Table("other", 7, fleet.port, List.of()));
    fleet.awaitReport(report -> report.serial() == 7);

    MemberReport taken = fleet.route();

    assertThat(taken.problem()).contains("127.0.0.1:" + fleet.port, "choose another");
    assertThat(taken.address()).isEmpty();
    assertThat(fleet.here.whyTaken(fleet.port)).hasValue(taken.problem());
    fleet.there.close();
    assertThat(fleet.awaitReport(report -> report.problem().isEmpty()).address()).isNotEmpty();
    assertThat(fleet.here.whyTaken(fleet.port)).isEmpty();
  }

  @Test
  void keptAliveConnections_ofACrowdedReplica_leaveItForANewOne() throws Exception {
    Endpoint one = fleet.replica(false);
    Endpoint two = fleet.replica(true);
    fleet.route(one);
    BlockingQueue<Socket> detached = new LinkedBlockingQueue<>();
    for (int open = 0; open < 4; open++) {
      Socket client = fleet.connect();
      Socket server = fleet.accept(one);
      passes(GET, client, server);
      passes(HEAD + "v1", server, client);
      Thread.startVirtualThread(
          new FutureTask<>(() -> server.getInputStream().read() < 0 && detached.add(client)));
    }

    fleet.route(one, two);
    detached.take().getOutputStream().write(GET.getBytes(UTF_8));

    assertReads(GET, fleet.accept(two));
    assertThat(detached).isEmpty();
  }

  @Test
  void member_thatStops_closesItsPort_andLetsARequestFinish() throws Exception {
    Endpoint replica = fleet.replica(true);
    fleet.route(replica);
    Socket client = fleet.connect();
    Socket server = fleet.accept(replica);
    passes(GET, client, server);

    Thread stopping = Thread.startVirtualThread(fleet.here::close);
    fleet.awaitMetric("listening", 0);

    passes(HEAD + "v1", server, client);
    assertEnded(client);
    stopping.join();
  }

  @Test
  void services_withoutReplicas_leaveConnectionsForOthers() throws Exception {
    Semaphore permits = new Semaphore(TwoMembers.MAX_CLIENTS);
    Members view = fleet.view(TwoMembers.HERE);
    Balancer balancer =
        new Balancer(
            new Table("web", 1, 1, List.of()),
            view,
            new ReplicaLinks(view, new LocalReplicas(_ -> OptionalInt.empty(), permits)),
            Duration.ofMinutes(1));
    ServiceConnections waiting =
        new ServiceConnections(balancer, permits, TwoMembers.MAX_CLIENTS, () -> {});
    int port = fleet.replica(false).port();

    for (int client = 0; client < 3; client++) {
      waiting.accept(new Socket(TwoMembers.LOOPBACK, port));
    }

    assertThat(waiting.takePeak()).isOne();
    balancer.use(new Table("web", 2, 0, List.of()));
  }

  private static void passes(String text, Socket from, Socket to) throws IOException {
    from.getOutputStream().write(text.getBytes(UTF_8));
    assertReads(text, to);
  }

  private static void assertReads(String text, Socket socket) throws IOException {
    assertThat(socket.getInputStream().readNBytes(text.length())).asString(UTF_8).isEqualTo(text);
  }

  private static void assertEnded(Socket socket) throws IOException {
    assertThat(socket.getInputStream().read()).isEqualTo(-1);
  }

  private static void assertReset(Socket socket) {
    assertThatThrownBy(() -> socket.getInputStream().read()).hasMessageContaining("reset");
  }
}
