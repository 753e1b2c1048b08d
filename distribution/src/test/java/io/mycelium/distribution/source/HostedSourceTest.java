package io.mycelium.distribution.source;

import static io.mycelium.distribution.source.HostedRegistry.answer;
import static io.mycelium.distribution.source.HostedRegistry.authorization;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.Fetched;
import io.mycelium.distribution.download.SignedSample;
import io.mycelium.distribution.source.access.Credentials;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Downloads and uploads against servers with the habits of hosted services. */
class HostedSourceTest {
  private static final String BASIC = new Credentials("fleet", "secret").basic();
  private static final String NAME = "acme.hello-1.2.3.bundle";

  private static SignedSample sample;
  private static byte[] bundle;

  private final HostedRegistry registry = new HostedRegistry();
  private final HostedRegistry storage = new HostedRegistry();
  @TempDir private Path folder;
  private String login = "fleet:secret";

  HostedSourceTest() throws IOException {
    registry.files.put(NAME, bundle);
    storage.files.put(NAME, bundle);
  }

  @BeforeAll
  static void sign(@TempDir Path shared) throws IOException {
    sample = SignedSample.in(shared, 3 << 20);
    bundle = Files.readAllBytes(sample.file());
  }

  @AfterEach
  void stop() {
    registry.close();
    storage.close();
  }

  private SourceSettings settings(String address) throws IOException {
    return new SourceSettings(
        URI.create(address.replace("HOST", registry.host())),
        Optional.empty(),
        Optional.of(Files.writeString(folder.resolve("login"), login)),
        Set.of("127.0.0.1"),
        Optional.empty());
  }

  private HttpSource open(String address) throws IOException {
    return (HttpSource) Sources.open(settings(address), HostedRegistry.SETTINGS);
  }

  private void assertServesChunks(String address, int... chunks) throws IOException {
    try (HttpSource source = open(address);
        SourceSession session = source.session(sample.layout())) {
      session.available();
      for (int chunk : chunks) {
        assertServes(session, chunk);
      }
    }
  }

  private static void assertServes(SourceSession session, int chunk) {
    ByteBuffer bytes = ByteBuffer.allocate(sample.layout().span(chunk).lengthBytes());
    session.fetch(chunk, bytes);
    assertThat(Digest.of(bytes.flip())).isEqualTo(sample.layout().span(chunk).digest());
  }

  private void assertDownloads(Source source) {
    assertThat(Fetched.from(source, sample, folder.resolve("cache")).transferredBytes())
        .isEqualTo(sample.layout().contentBytes());
  }

  private void mirror() throws IOException {
    try (BundleTarget target =
        Sources.target(settings("oci+http://HOST/fleet"), HostedRegistry.SETTINGS)) {
      assertThat(target.put(sample.layout(), sample.file())).isTrue();
    }
  }

  private static void assertHasTheBlob(HostedRegistry server) {
    assertThat(server.files.get("sha256:" + Digest.of(bundle).hex())).isEqualTo(bundle);
  }

  private boolean toStorage(HttpExchange exchange, String query) throws IOException {
    String path = exchange.getRequestURI().getPath();
    return answer(exchange, 307, "Location", "http://" + storage.host() + path + query);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Bearer realm=\"domain/repo\", Basic realm=\"domain/repo\"",
        "Bearer authorization_uri=https://login.example/1, Basic realm=\"https://x/\", TFS-Federated",
        "Negotiate, Basic",
        "Negotiate YII=, NTLM, basic realm=\"a, Bearer realm=\\\"/b\\\"\""
      })
  void challenges_withBasicAmongThem_leadToBasic(String challenges) throws IOException {
    registry.habit =
        exchange ->
            !authorization(exchange).equals(BASIC)
                && answer(exchange, 401, "WWW-Authenticate", challenges);

    assertServesChunks("http://HOST/", 0);

    assertThat(registry.requests).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {403, 404})
  void server_thatHidesFilesFromStrangers_isAskedOnceWithTheLogin(int status) throws IOException {
    registry.habit =
        exchange -> !authorization(exchange).equals(BASIC) && answer(exchange, status, "hidden");

    assertServesChunks("http://HOST/", 0, 1);

    assertThat(registry.requests).hasSize(4);
  }

  private void wantTokens() {
    String challenge =
        "Bearer realm=\"http://%s/token\",service=\"hub\",scope=\"repository:fleet:pull\""
            .formatted(storage.host());
    registry.habit =
        exchange ->
            !authorization(exchange).equals("Bearer t0ken")
                && answer(exchange, 401, "WWW-Authenticate", challenge);
  }

  @Test
  void mirror_asksForPullAndPushInItsOnlyTokenRequest() throws IOException {
    wantTokens();
    storage.habit =
        exchange ->
            authorization(exchange).equals(BASIC) && answer(exchange, 200, "{\"token\":\"t0ken\"}");

    mirror();

    assertThat(storage.requests)
        .containsExactly("GET /token?service=hub&scope=repository%3Afleet%3Apull%2Cpush");
  }

  @Test
  void identityToken_ofADockerConfig_isExchangedByPost() throws IOException {
    login = "{\"auths\": {\"%s\": {\"identitytoken\": \"a+b\"}}}".formatted(registry.host());
    wantTokens();
    List<String> forms = new CopyOnWriteArrayList<>();
    storage.habit =
        exchange ->
            forms.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8))
                && answer(exchange, 200, "{\"access_token\":\"t0ken\"}");

    assertServesChunks("http://HOST/", 0);

    assertThat(forms)
        .singleElement()
        .asString()
        .contains("grant_type=refresh_token", "refresh_token=a%2Bb", "Apull&");
  }

  @Test
  void download_joinsChunksIntoRanges_andKeepsTheTargetOfARedirect() throws IOException {
    registry.habit = exchange -> toStorage(exchange, "?sig=1");
    try (HttpSource source = open("http://HOST/")) {
      assertDownloads(new DeltaSource(source, root -> List.of(), System::nanoTime));
    }

    assertThat(sample.layout().chunkCount()).isGreaterThan(40);
    assertThat(registry.requests).hasSize(1);
    assertThat(storage.requests).hasSizeLessThanOrEqualTo(5);
  }

  @Test
  void download_withABudget_joinsChunks_andRequestsNoMoreThanIsLeft() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    registry.habit =
        exchange -> {
          String[] ends = exchange.getRequestHeaders().getFirst("Range").split("[=-]", -1);
          asked.addAndGet(Integer.parseInt(ends[2]) - Integer.parseInt(ends[1]));
          return false;
        };
    try (HttpSource source = open("http://HOST/")) {
      ByteBudget.Limit limit = new ByteBudget.Limit(1 << 20, Duration.ofDays(1));
      ByteBudget budget = new ByteBudget(source.id(), limit, folder, () -> Instant.EPOCH);
      assertThatThrownBy(() -> assertDownloads(new MeteredSource(source, budget)))
          .hasMessageContaining("is used up");
    }

    assertThat(asked.get()).isBetween(900_000, 1 << 20);
    assertThat(registry.requests).hasSizeLessThan(8);
  }

  @Test
  void prefetch_ofScatteredChunks_overlapsTheirRequests() throws IOException {
    CountDownLatch together = new CountDownLatch(3);
    try (HttpSource source = open("http://HOST/");
        SourceSession session = source.session(sample.layout())) {
      session.available();
      registry.habit = exchange -> !meets(together) && answer(exchange, 400, "one at a time");
      session.prefetch(List.of(9, 2, 5));
      List.of(9, 2, 5).forEach(chunk -> assertServes(session, chunk));
    }
    assertThat(registry.requests).hasSize(4);
  }

  private static boolean meets(CountDownLatch together) throws IOException {
    together.countDown();
    try {
      return together.await(10, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  @Test
  void range_thatTheServerCutsShort_goesOnWithANewRequest() throws IOException {
    registry.habit =
        exchange -> {
          HostedRegistry.send(exchange, bundle, 100_000);
          return true;
        };
    try (HttpSource source = open("http://HOST/");
        SourceSession session = source.session(sample.layout())) {
      session.available();
      session.prefetch(List.of(0, 1, 2));
      List.of(0, 1, 2).forEach(chunk -> assertServes(session, chunk));
    }
  }

  @Test
  void target_ofARedirect_isRenewedWhenItIsRefused() throws IOException {
    AtomicInteger signature = new AtomicInteger();
    registry.habit = exchange -> toStorage(exchange, "?sig=" + signature.incrementAndGet());
    storage.habit = exchange -> storage.requests.size() == 3 && answer(exchange, 403, "expired");

    assertServesChunks("http://HOST/", 0, 1, 2);

    assertThat(storage.requests)
        .extracting(line -> line.replaceFirst(".*=", ""))
        .containsExactly("1", "1", "1", "2", "2");
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 503})
  void server_thatIsBusyForEveryOtherRequest_servesAll(int status) throws IOException {
    AtomicInteger count = new AtomicInteger();
    registry.habit = exchange -> count.getAndIncrement() % 2 == 0 && answer(exchange, status, "no");

    assertServesChunks("http://HOST/", 0, 1, 2, 3, 4);
  }

  @Test
  void retryAfter_holdsTheNextRequestBack_upToTheCap() throws IOException {
    List<Long> arrivals = new CopyOnWriteArrayList<>();
    registry.habit =
        exchange ->
            arrivals.add(System.nanoTime())
                && arrivals.size() == 1
                && answer(exchange, 429, "Retry-After", "86400");

    assertServesChunks("http://HOST/", 0);

    assertThat(Duration.ofNanos(arrivals.get(1) - arrivals.get(0)))
        .isGreaterThanOrEqualTo(HostedRegistry.SETTINGS.retries().maxPause());
    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    assertThat(Retries.defaults().asked("Thu, 01 Jan 2026 00:00:07 GMT", now))
        .contains(Duration.ofSeconds(7));
    assertThat(Retries.defaults().asked("soon", now)).isEmpty();
  }

  @Test
  void upload_afterA503_startsOver() throws IOException {
    AtomicBoolean busy = new AtomicBoolean(true);
    registry.habit =
        exchange ->
            exchange.getRequestMethod().equals("PUT")
                && busy.getAndSet(false)
                && answer(exchange, 503, "Retry-After", "0");

    mirror();

    assertHasTheBlob(registry);
    assertThat(registry.requests.subList(0, 10).stream().map(line -> line.split(" ", -1)[0]))
        .containsSequence("PUT", "HEAD", "POST", "PUT");
  }

  /** Three in a row, since the JDK itself repeats a GET once. */
  @ParameterizedTest
  @ValueSource(strings = {"GET .*/manifests/.*", "POST .*", "PUT .*/upload", "PUT .*/manifests/.*"})
  void upload_whoseConnectionsAreClosedWithoutAnAnswer_isRepeated(String request)
      throws IOException {
    AtomicInteger closed = new AtomicInteger();
    registry.habit =
        exchange ->
            (exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath())
                    .matches(request)
                && closed.incrementAndGet() <= 3;

    mirror();

    assertThat(closed).hasValueGreaterThan(3);
    assertHasTheBlob(registry);
    assertServesChunks("oci+http://HOST/fleet", 0);
  }

  @Test
  void server_thatClosesEachConnectionWithoutAnAnswer_isGivenUp() {
    registry.habit =
        exchange ->
            exchange.getRequestMethod().equals("PUT")
                && exchange.getRequestURI().getPath().contains("/manifests/");

    assertThatThrownBy(this::mirror).hasMessageStartingWith("no answer from");
    assertThat(registry.requests)
        .filteredOn(line -> line.matches("PUT .*/manifests/.*"))
        .hasSize(1 + HostedRegistry.SETTINGS.retries().max());
  }

  @Test
  void upload_followsRedirectsWithoutTheLogin_andARedirectOfHeadProvesNothing() throws IOException {
    registry.habit =
        exchange ->
            !authorization(exchange).equals(BASIC)
                ? answer(exchange, 401, "WWW-Authenticate", "Basic")
                : exchange.getRequestURI().getPath().contains("/blobs/") && toStorage(exchange, "");
    storage.habit =
        exchange -> !authorization(exchange).equals("null") && answer(exchange, 400, "a login");

    mirror();

    assertHasTheBlob(storage);
  }

  @Test
  void query_ofTheAddress_isSentForEachFile_butNotShown() throws IOException {
    registry.habit =
        exchange ->
            !"sv=1&sig=a%2Fb".equals(exchange.getRequestURI().getRawQuery())
                && answer(exchange, 400, "unsigned");
    assertServesChunks("http://HOST/bundles?sv=1&sig=a%2Fb", 0);

    try (HttpSource source = open("http://u:secret@HOST/bundles?sig=wrong");
        SourceSession session = source.session(sample.layout())) {
      assertThat(source.id()).hasToString("http://%s/bundles".formatted(registry.host()));
      assertThatThrownBy(session::available)
          .hasMessage("http://%s/bundles/%s answered 400", registry.host(), NAME);
    }
  }

  @Test
  void error_ofARegistry_showsItsCodeAndText_withoutThePassword() throws IOException {
    String error =
        "{\"errors\": [{\"code\": \"DENIED\", \"message\": \"secret\\u001b\\nis expired\"}]}";
    registry.habit = exchange -> answer(exchange, 403, error);

    assertThatThrownBy(() -> assertServesChunks("oci+http://HOST/fleet"))
        .hasMessageEndingWith("answered 403: DENIED: *** is expired");
  }

  @Test
  void dockerHub_hasItsRegistryOnAnotherHost() {
    assertThat(OciRepository.base(URI.create("oci://docker.io/acme/bundles")))
        .hasToString("https://registry-1.docker.io/v2/acme/bundles/");
    assertThat(OciRepository.base(URI.create("oci://index.docker.io/bundles")))
        .hasToString("https://registry-1.docker.io/v2/library/bundles/");
    assertThat(OciRepository.base(URI.create("oci://docker.io.example/bundles?ns=1")))
        .hasToString("https://docker.io.example/v2/bundles/?ns=1");
  }
}
