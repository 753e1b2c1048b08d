package io.mycelium.persistence.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.persistence.JournalUnavailableException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The name of the only contact point resolves to a relay, which is replaced by another. */
@Tag("cassandra")
final class MovedServerTest {
  private static final String QUERY = "SELECT version FROM mycelium.journal WHERE id = 0";

  /** Passes connections on to the server, until it is closed with all of them. */
  private static final class Relay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    Relay(int port) throws IOException {
      start(
          () -> {
            while (true) {
              Socket client = listener.accept();
              Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
              sockets.addAll(List.of(client, server));
              start(() -> client.getInputStream().transferTo(server.getOutputStream()));
              start(() -> server.getInputStream().transferTo(client.getOutputStream()));
            }
          });
    }

    /** The work ends with an exception when its socket is closed. */
    private static void start(Callable<Long> work) {
      Thread.startVirtualThread(new FutureTask<>(work));
    }

    InetSocketAddress address() {
      return new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
    }

    @Override
    public void close() throws IOException {
      listener.close();
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  @Test
  void client_afterEveryKnownAddressHasGone_findsTheNewOne() throws IOException {
    CassandraServer server = CassandraServer.shared();
    CassandraSettings settings = CassandraServer.settings(server.newJournal());
    List<InetSocketAddress> resolved = new CopyOnWriteArrayList<>();
    try (Cql cql = new Cql(settings, Duration.ofSeconds(10), () -> List.of(resolved.getLast()));
        Relay second = new Relay(server.port())) {
      try (Relay first = new Relay(server.port())) {
        resolved.add(first.address());
        assertThat(cql.rows(QUERY)).hasSize(1);
      }
      assertThatThrownBy(() -> cql.rows(QUERY)).isInstanceOf(JournalUnavailableException.class);

      resolved.add(second.address());

      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreException(JournalUnavailableException.class)
          .untilAsserted(() -> assertThat(cql.rows(QUERY)).hasSize(1));
    }
  }
}
