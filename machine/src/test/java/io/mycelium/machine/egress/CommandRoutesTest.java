package io.mycelium.machine.egress;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.SparePorts;
import io.mycelium.distribution.source.access.Proxies;
import io.mycelium.distribution.source.access.ProxySettings;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.HttpClients;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
final class CommandRoutesTest {
  private static final int TLS_HANDSHAKE = 22;

  private final ServerSocket proxy = new ServerSocket(0, 9, InetAddress.getLoopbackAddress());
  private final String address = "http://u:s3cret@127.0.0.1:" + proxy.getLocalPort();
  private final URI closed = URI.create("https://127.0.0.1:" + SparePorts.next());
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final List<String> tunneled = new CopyOnWriteArrayList<>();
  private volatile int status = 200;

  /** A proxy of the settings also serves loopback addresses. */
  private final CommandRoutes routes =
      new CommandRoutes(
          new Egress(new ProxySettings(Optional.of(address), Optional.empty()), _ -> null));

  CommandRoutesTest() throws IOException {
    Proxies.allowLoginForTunnels();
    Thread.ofPlatform().daemon().start(new FutureTask<>(this::serve));
  }

  private boolean serve() throws IOException {
    while (true) {
      try (Socket client = proxy.accept()) {
        BufferedReader in =
            new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
        String head =
            in.lines().takeWhile(line -> !line.isEmpty()).collect(Collectors.joining("\n"));
        asked.add(head);
        client
            .getOutputStream()
            .write("HTTP/1.1 %d X\r\n\r\n".formatted(status).getBytes(US_ASCII));
        if (in.read() == TLS_HANDSHAKE) {
          tunneled.add(head);
        }
      }
    }
  }

  @AfterEach
  void stop() throws IOException {
    HttpClients.findRoutesWith(_ -> Optional.empty());
    proxy.close();
  }

  @Test
  void member_thatTakesADirectConnection_needsNoProxy() throws IOException {
    try (ServerSocket member = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
      assertThat(routes.find(URI.create("https://127.0.0.1:" + member.getLocalPort()))).isEmpty();
    }
  }

  @Test
  void loopback_neverUsesTheVariable() throws IOException {
    Egress egress = new Egress(ProxySettings.DEFAULT, Map.of("HTTPS_PROXY", address)::get);

    assertThat(new CommandRoutes(egress).find(closed)).isEmpty();
    assertThat(asked).isEmpty();
  }

  @Test
  void client_withoutADirectRoute_namesTheRefusal_andUsesTheTunnelOnceItOpens() {
    HttpClients.findRoutesWith(routes);
    ApiClient client = new ApiClient(closed, "token");
    status = 407;
    assertThatThrownBy(() -> client.get("/"))
        .hasMessageContainingAll("does not answer", "the proxy 127.0.0.1", "407")
        .hasMessageNotContaining("s3cret");

    status = 200;
    assertThatThrownBy(() -> client.get("/"))
        .hasMessageContaining("through the proxy 127.0.0.1")
        .hasMessageNotContaining("s3cret");
    assertThat(tunneled)
        .isNotEmpty()
        .allMatch(head -> head.startsWith("CONNECT " + closed.getAuthority()))
        .allMatch(head -> head.contains("Proxy-Authorization: Basic dTpzM2NyZXQ="))
        .noneMatch(head -> head.contains("token"));
  }
}
