package io.mycelium.distribution.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.distribution.download.SignedSample;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bundles for a registry that refuses manifests, as some do that belong to clouds. */
class OciRepositoryTest {
  private static final String PIECES_TYPE = "application/vnd.mycelium.pieces";

  /** The manifests that came, in their order. */
  private final List<String> manifests = new CopyOnWriteArrayList<>();

  @TempDir Path folder;
  private SignedSample sample;
  private HttpServer server;
  private volatile int refusal;
  private volatile String refused = PIECES_TYPE;

  @BeforeEach
  void start() throws IOException {
    sample = SignedSample.in(folder, 1_500_000);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  /** Takes every blob, and has nothing. */
  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      boolean isManifest = exchange.getRequestURI().getPath().contains("/manifests/");
      int status =
          switch (exchange.getRequestMethod()) {
            case "POST" -> 202;
            case "PUT" -> isManifest ? judge(new String(body, StandardCharsets.UTF_8)) : 201;
            default -> 404;
          };
      exchange.getResponseHeaders().set("Location", "/upload");
      exchange.sendResponseHeaders(status, -1);
    }
  }

  private int judge(String manifest) {
    manifests.add(manifest);
    return manifest.contains(refused) ? refusal : 201;
  }

  private boolean put() {
    URI address =
        URI.create("oci+http://127.0.0.1:%d/bundles".formatted(server.getAddress().getPort()));
    try (BundleTarget target =
        Sources.target(SourceSettings.of(address), HostedRegistry.SETTINGS)) {
      return target.put(sample.layout(), sample.file());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 403, 405, 415})
  void put_whereListsOfPiecesAreRefused_putsTheBundleWithoutOne(int status) {
    refusal = status;

    assertThat(put()).isTrue();

    assertThat(manifests).hasSize(2);
    assertThat(manifests.getFirst()).contains(PIECES_TYPE);
    assertThat(manifests.getLast())
        .contains("application/vnd.oci.empty.v1+json")
        .doesNotContain(PIECES_TYPE);
  }

  @Test
  void put_whereEveryManifestIsRefused_failsWithTheAnswer() {
    refusal = 403;
    refused = "";

    assertThatExceptionOfType(SourceException.class)
        .isThrownBy(this::put)
        .withMessageContaining("manifests/acme.hello-1.2.3 answered 403");
    assertThat(manifests).hasSize(2);
  }

  @Test
  void put_whereTheRegistryIsBusy_keepsTheListForTheNextTime() {
    refusal = 429;

    assertThatExceptionOfType(SourceException.class)
        .isThrownBy(this::put)
        .withMessageContaining("answered 429");
    assertThat(manifests)
        .hasSize(1 + HostedRegistry.SETTINGS.retries().max())
        .allMatch(manifest -> manifest.contains(PIECES_TYPE));
  }
}
