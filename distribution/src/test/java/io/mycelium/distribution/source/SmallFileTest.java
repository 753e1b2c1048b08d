package io.mycelium.distribution.source;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class SmallFileTest {
  private static final HttpSettings SETTINGS =
      new HttpSettings(
          Duration.ofSeconds(20), Duration.ofSeconds(4), 0, 0, Retries.NONE, name -> null);

  @Test
  @Timeout(20)
  @Tag("slow")
  void fetch_fromAServerThatStopsInMidAnswer_endsWithTheTimeOfAnAnswer() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 3);
          // Neither the rest nor the end: the exchange stays open.
          exchange.getResponseBody().write(1);
          exchange.getResponseBody().flush();
        });
    server.start();
    try {
      URI address = URI.create("http://127.0.0.1:%d/head".formatted(server.getAddress().getPort()));
      assertThatThrownBy(() -> SmallFile.fetch(SourceSettings.of(address), 3, SETTINGS))
          .isInstanceOf(SourceException.class)
          .hasMessageContaining("broke off: nothing more within PT4S");
    } finally {
      server.stop(0);
    }
  }
}
