package io.mycelium.node.notify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.distribution.source.access.Proxies;
import io.mycelium.distribution.source.access.ProxySettings;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class WebhookHttpTest {
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private String address;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    address = "127.0.0.1:" + server.getAddress().getPort();
    server.createContext(
        "/",
        exchange -> {
          Headers headers = exchange.getRequestHeaders();
          asked.add(
              "%s %s %s"
                  .formatted(
                      exchange.getRequestURI(),
                      headers.getFirst("Authorization"),
                      headers.getFirst("Proxy-Authorization")));
          exchange.getResponseHeaders().add("Location", "/200");
          // The body never ends.
          exchange.sendResponseHeaders(
              Integer.parseInt(exchange.getRequestURI().getPath().substring(1)), 0);
          exchange.getResponseBody().write("s3cret".getBytes(UTF_8));
          exchange.getResponseBody().flush();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private static Optional<String> post(
      String url, Map<String, String> environment, Duration limit) {
    return new WebhookHttp(new Proxies(ProxySettings.DEFAULT, environment::get), limit)
        .post(URI.create(url), Map.of(), "{}");
  }

  private static Optional<String> post(String url, Map<String, String> environment) {
    return post(url, environment, Duration.ofSeconds(20));
  }

  @Test
  void post_followsNoRedirect_andReadsNoBody() {
    assertThat(post("http://u:p@" + address + "/200", Map.of())).isEmpty();
    assertThat(post("http://" + address + "/307", Map.of()).orElseThrow())
        .contains("307", "not followed");
    assertThat(post("http://" + address + "/500", Map.of()))
        .contains("the answer had the status 500");
    assertThat(asked).containsExactly("/200 Basic dTpw null", "/307 null null", "/500 null null");
  }

  @Test
  void reason_ofAFailedHandshake_namesAStoreThatNeedsNoPasswordToBeRead() {
    WebhookHttp http =
        new WebhookHttp(
            new Proxies(ProxySettings.DEFAULT, Map.<String, String>of()::get),
            Duration.ofSeconds(1));

    assertThat(http.reason(new IOException(new SSLException("s3cret"))))
        .contains("keytool -importcert", "-storetype JKS", "MYCELIUM_TRUST_STORE=FILE")
        .doesNotContain("s3cret");
  }

  @Test
  void post_usesTheProxyWithItsLogin() {
    assertThat(post("http://chat.invalid/200", Map.of("HTTP_PROXY", "http://u:p@" + address)))
        .isEmpty();
    assertThat(asked).containsExactly("http://chat.invalid/200 null Basic dTpw");
  }

  @Test
  void post_whoseTunnelNeedsALogin_namesTheProxy() throws IOException {
    try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(new FutureTask<>(() -> refuse(proxy)));

      assertThat(
              post(
                      "https://chat.invalid/hook",
                      Map.of("HTTPS_PROXY", "http://u:s3cret@127.0.0.1:" + proxy.getLocalPort()))
                  .orElseThrow())
          .contains("407", "HTTPS_PROXY")
          .doesNotContain("s3cret");
    }
  }

  private static long refuse(ServerSocket proxy) throws IOException {
    try (Socket client = proxy.accept()) {
      client
          .getOutputStream()
          .write(
              "HTTP/1.1 407 No\r\nProxy-Authenticate: Basic realm=\"a\"\r\nContent-Length: 0\r\n\r\n"
                  .getBytes(UTF_8));
      return client.getInputStream().transferTo(OutputStream.nullOutputStream());
    }
  }

  @Test
  void post_thatIsABadRequest_getsTheAdviceForItsFormat() {
    WebhookHttp http =
        new WebhookHttp(new Proxies(ProxySettings.DEFAULT, _ -> null), Duration.ofSeconds(20));
    URI url = URI.create("http://" + address + "/400");

    assertThat(http.post(url, Map.of(), "{\"fleet\":\"a\"}").orElseThrow())
        .contains("--format text");
    assertThat(http.post(url, Map.of(), "{\"text\":\"a\"}").orElseThrow())
        .contains("/slack")
        .doesNotContain("--format text");
  }

  @Test
  void post_withoutAnAnswer_saysWhyWithoutTheUrl() throws IOException {
    String url;
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      url = "http://127.0.0.1:%d/s3cret".formatted(silent.getLocalPort());
      assertThat(post(url, Map.of(), Duration.ofMillis(30))).contains("no answer came within 0 s");
    }
    assertThat(post(url, Map.of())).contains("no connection could be made");
  }
}
