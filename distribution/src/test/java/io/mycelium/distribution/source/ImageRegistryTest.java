package io.mycelium.distribution.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.software.TestCertificate;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ImageRegistryTest {
  private static final byte[] BLOB = {1, 2, 3};
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final HttpHandler SENDS =
      call -> {
        call.sendResponseHeaders(200, BLOB.length);
        call.getResponseBody().write(BLOB);
        call.close();
      };

  private final List<HttpServer> servers = new ArrayList<>();
  private final AtomicInteger calls = new AtomicInteger();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  private String start(HttpServer server, HttpHandler handler) {
    servers.add(server);
    server.createContext("/", handler);
    server.start();
    return "://127.0.0.1:%d/a".formatted(server.getAddress().getPort());
  }

  private static HttpsServer secure(TestCertificate own) throws Exception {
    KeyStore keys = KeyStore.getInstance("JKS");
    keys.load(null, null);
    keys.setKeyEntry("own", own.key(), new char[0], new Certificate[] {own.certificate()});
    KeyManagerFactory managers = KeyManagerFactory.getInstance("SunX509");
    managers.init(keys, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(managers.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create(ANY_PORT, 0);
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    return server;
  }

  private static byte[] download(String address, Optional<Path> ca, Map<String, String> variables)
      throws IOException {
    Duration limit = Duration.ofMinutes(1);
    Retries quick = new Retries(0, Duration.ofMillis(1), Duration.ofMillis(1));
    try (ImageRegistry registry =
        new ImageRegistry(
            URI.create(address),
            ca,
            List.of(),
            new HttpSettings(limit, limit, 3, 3, quick, variables::get))) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      registry.download(Digest.of(BLOB), BLOB.length, out, _ -> {});
      return out.toByteArray();
    }
  }

  @Test
  void download_outlastsFaultsAndLostConnections_butNotForever() throws IOException {
    String address =
        start(
            HttpServer.create(ANY_PORT, 0),
            call -> {
              switch (calls.incrementAndGet()) {
                case 1, 2, 3, 4 -> {}
                case 6 -> SENDS.handle(call);
                default -> call.sendResponseHeaders(500, -1);
              }
              call.close();
            });

    assertThat(download("oci+http" + address, Optional.empty(), Map.of())).isEqualTo(BLOB);
    assertThatThrownBy(() -> download("oci+http" + address, Optional.empty(), Map.of()))
        .hasMessageContaining("answered 500");
    assertThat(calls).hasValue(14);
  }

  @Test
  void authority_ofTheRegistry_isAddedToTheMachines(@TempDir Path temp) throws Exception {
    TestCertificate own = TestCertificate.in(Files.createDirectory(temp.resolve("own")));
    TestCertificate usual = TestCertificate.in(Files.createDirectory(temp.resolve("usual")));
    String storage = "https" + start(secure(usual), SENDS);
    String registry =
        start(
            secure(own),
            call -> {
              calls.incrementAndGet();
              call.getResponseHeaders().set("Location", storage);
              call.sendResponseHeaders(307, -1);
              call.close();
            });
    Optional<Path> ca = Optional.of(own.certificateFile());

    assertThatThrownBy(() -> download("oci" + registry, ca, Map.of())).hasMessageContaining("PKIX");
    assertThat(calls).hasValue(1);
    assertThat(
            download("oci" + registry, ca, Map.of("SSL_CERT_FILE", "" + usual.certificateFile())))
        .isEqualTo(BLOB);
  }
}
