package io.mycelium.distribution.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.delta.Edited;
import io.mycelium.distribution.delta.PieceList;
import io.mycelium.distribution.software.Nginx;
import io.mycelium.distribution.software.Registry;
import io.mycelium.distribution.software.Software;
import io.mycelium.distribution.source.BundleTarget;
import io.mycelium.distribution.source.ByteBudget;
import io.mycelium.distribution.source.DeltaSource;
import io.mycelium.distribution.source.MeteredSource;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceSession;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.Sources;
import io.mycelium.distribution.swarm.TransferLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Downloads of a new version by a node that has the old one. */
@Tag("servers")
class DeltaDownloadTest {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int HEAD_BYTES = 77;
  private static final int LENGTH = 8_000_000;
  private static final int EDITS = 40;
  private static final String PIECES = "new-2.0.0" + PieceList.ENDING;

  private final TestContent old = TestContent.of("old", CHUNK_BYTES, Edited.random(1, LENGTH));
  private final TestContent edited =
      TestContent.of("new-2.0.0", CHUNK_BYTES, Edited.of(old.bytes(), 2, EDITS));

  @TempDir Path folder;
  private Path files;
  private Path access;
  private ComponentDiskCache cache;
  private Software.Server nginx;

  @BeforeEach
  void publish() throws IOException {
    files = Files.createDirectory(folder.resolve("files"));
    Path bundle = edited.writeBundle(files, HEAD_BYTES);
    Files.write(
        files.resolve(PIECES),
        PieceList.ofFile(bundle, edited.bytes().length).encoded(edited.layout().root()));
    cache = new ComponentDiskCache(folder.resolve("cache"), CacheLimits.defaults());
    access = folder.resolve("access");
    Path work = Files.createDirectory(folder.resolve("work"));
    nginx = Nginx.over(files, work, "", "access_log %s combined;".formatted(access));
  }

  @AfterEach
  void close() {
    // Either is null if the set-up has failed, which try-with-resources allows.
    try (var _ = cache;
        var _ = nginx) {}
  }

  private DownloadReport download() {
    return download(nginx.port(), () -> 0);
  }

  /** Downloads the new version, of which every chunk is hashed afterwards. */
  private DownloadReport download(int port, LongSupplier nanos) {
    URI address = URI.create("http://127.0.0.1:%d/".formatted(port));
    return download(Sources.open(SourceSettings.of(address)), nanos);
  }

  /**
   * The same.
   *
   * @param nanos for the search: where it stands still, none ends early on a busy machine
   */
  private DownloadReport download(Source whole, LongSupplier nanos) {
    DeltaSource source = new DeltaSource(whole, cache::contentsLike, nanos);
    DownloadReport report =
        new ComponentDistributionClient(
                cache, TransferLimits.defaults(), new SplittableRandom(1), System::nanoTime)
            .download(
                edited.layout(), TestContent.envelope(), List.of(), List.of(source), Progress.NONE);
    cache.open(edited.layout().root()).orElseThrow().verify();
    assertThat(report.blamed()).isEmpty();
    assertThat(report.transferredBytes() + report.reusedBytes()).isEqualTo(edited.bytes().length);
    return report;
  }

  /** The chunks before the first edit are the same in both, and are copied by the cache. */
  private long bytesOfSameChunks() {
    Set<Digest> there =
        old.layout().spans().stream().map(ContentLayout.Span::digest).collect(Collectors.toSet());
    return edited.layout().spans().stream()
        .filter(span -> there.contains(span.digest()))
        .mapToLong(ContentLayout.Span::lengthBytes)
        .sum();
  }

  /** What a server has sent by its log, without the heads of its answers. */
  private static long sentBytes(List<String> requests) {
    return requests.stream().mapToLong(line -> Long.parseLong(line.split(" ", -1)[9])).sum();
  }

  private List<String> requests() throws IOException {
    return Files.readAllLines(access);
  }

  @Test
  void download_ofANewVersion_fetchesWhatHasChanged() throws IOException {
    old.storeIn(cache);

    DownloadReport report = download();

    assertThat(report.transferredBytes()).isBetween(1L, EDITS * 3_000L);
    assertThat(sentBytes(requests())).isLessThan(EDITS * 3_000L + LENGTH / 200);
    assertThat(requests()).hasSizeLessThan(10);
  }

  @Test
  void download_fromAMavenRepository_fetchesWhatHasChanged() throws IOException {
    old.storeIn(cache);
    Path version = Files.createDirectories(files.resolve("com/acme/new/2.0.0"));
    for (String name : List.of(PIECES, "new-2.0.0.bundle")) {
      Files.move(files.resolve(name), version.resolve(name));
    }
    URI address = URI.create("maven+http://127.0.0.1:%d/#com.acme".formatted(nginx.port()));

    DownloadReport report = download(Sources.open(SourceSettings.of(address)), () -> 0);

    assertThat(report.transferredBytes()).isBetween(1L, EDITS * 3_000L);
  }

  /** Puts a bundle into a registry as {@code release mirror} does. */
  private boolean put(TestContent content, SourceSettings registry) {
    try (BundleTarget target = Sources.target(registry)) {
      return target.put(content.layout(), content.writeBundle(files, HEAD_BYTES));
    }
  }

  private static SourceSettings repository(Software.Server registry) {
    return SourceSettings.of(
        URI.create("oci+http://127.0.0.1:%d/bundles".formatted(registry.port())));
  }

  @Test
  void download_fromARegistry_fetchesWhatHasChanged() throws IOException {
    old.storeIn(cache);
    Path work = Files.createDirectory(folder.resolve("registry"));
    try (Software.Server registry = Registry.in(work, "")) {
      assertThat(put(edited, repository(registry))).isTrue();
      Path log = work.resolve("server.log");
      int before = Files.readAllLines(log).size();

      DownloadReport report = download(Sources.open(repository(registry)), () -> 0);

      assertThat(report.transferredBytes()).isBetween(1L, EDITS * 3_000L);
      List<String> answers =
          Files.readAllLines(log).stream()
              .skip(before)
              .filter(line -> line.contains("\"GET /v2/"))
              .toList();
      assertThat(answers).hasSizeBetween(3, 10);
      assertThat(sentBytes(answers)).isLessThan(EDITS * 3_000L + LENGTH / 200);
    }
  }

  /** Puts the new version there as it was done before there were lists. */
  private void putWithoutAList(Software.Server registry) throws Exception {
    // With a bundle that is too short for a list comes the empty configuration.
    put(TestContent.of(3, CHUNK_BYTES, CHUNK_BYTES), repository(registry));
    String manifest =
        """
        {
          "schemaVersion": 2,
          "mediaType": "application/vnd.oci.image.manifest.v1+json",
          "artifactType": "application/vnd.mycelium.bundle",
          "config": {
            "mediaType": "application/vnd.oci.empty.v1+json",
            "digest": "sha256:%s",
            "size": 2
          },
          "layers": [{
            "mediaType": "application/vnd.mycelium.bundle",
            "digest": "sha256:%s",
            "size": %d
          }],
          "annotations": {"io.mycelium.bundle.root": "%s"}
        }
        """
            .formatted(
                Digest.of(new byte[] {'{', '}'}).hex(),
                Digest.of(Files.readAllBytes(files.resolve("new-2.0.0.bundle"))).hex(),
                Files.size(files.resolve("new-2.0.0.bundle")),
                edited.layout().root().hex());
    URI tag =
        URI.create("http://127.0.0.1:%d/v2/bundles/manifests/new-2.0.0".formatted(registry.port()));
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(tag)
              .header("Content-Type", "application/vnd.oci.image.manifest.v1+json")
              .PUT(BodyPublishers.ofString(manifest))
              .build();
      assertThat(client.send(request, BodyHandlers.discarding()).statusCode()).isEqualTo(201);
    }
  }

  @Test
  void download_fromARegistryWithoutAList_fetchesAll() throws Exception {
    old.storeIn(cache);
    Path work = Files.createDirectory(folder.resolve("registry"));
    try (Software.Server registry = Registry.in(work, "")) {
      put(edited, repository(registry));
      putWithoutAList(registry);

      DownloadReport report = download(Sources.open(repository(registry)), () -> 0);

      assertThat(report.reusedBytes()).isEqualTo(bytesOfSameChunks());
      assertThat(put(edited, repository(registry))).as("written over the same bundle").isFalse();
    }
  }

  @Test
  void download_overALinkThatCosts_takesFromTheBudgetWhatCame() throws IOException {
    old.storeIn(cache);
    Source source =
        Sources.open(SourceSettings.of(URI.create("http://127.0.0.1:%d/".formatted(nginx.port()))));
    ByteBudget budget =
        new ByteBudget(
            source.id(),
            new ByteBudget.Limit(LENGTH / 10, Duration.ofDays(1)),
            folder.resolve("budgets"),
            InstantSource.system());

    DownloadReport report = download(new MeteredSource(source, budget), () -> 0);

    long list = Files.size(files.resolve(PIECES));
    assertThat(budget.usedBytes()).isEqualTo(report.transferredBytes() + list);
  }

  @Test
  void download_withLessBudgetThanTheListHas_asksForItOnce() throws IOException {
    old.storeIn(cache);
    Source source =
        Sources.open(SourceSettings.of(URI.create("http://127.0.0.1:%d/".formatted(nginx.port()))));
    ByteBudget.Limit limit = new ByteBudget.Limit(1_000, Duration.ofDays(1));
    ByteBudget budget =
        new ByteBudget(source.id(), limit, folder.resolve("budgets"), () -> Instant.EPOCH);

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> download(new MeteredSource(source, budget), () -> 0))
          .hasMessageContaining("is used up");
    }

    assertThat(budget.usedBytes()).isEqualTo(1_000);
    assertThat(requests()).filteredOn(line -> line.contains(PIECES)).hasSize(1);
  }

  @Test
  void list_thatIsLongerThanTheBudget_isBrokenOff() throws IOException {
    Files.write(files.resolve(PIECES), new byte[1 << 20]);
    Source source =
        Sources.open(SourceSettings.of(URI.create("http://127.0.0.1:%d/".formatted(nginx.port()))));
    ByteBudget.Limit limit = new ByteBudget.Limit(100_000, Duration.ofDays(1));
    ByteBudget budget =
        new ByteBudget(source.id(), limit, folder.resolve("budgets"), () -> Instant.EPOCH);
    ByteArrayOutputStream list = new ByteArrayOutputStream();

    try (SourceSession session = new MeteredSource(source, budget).session(edited.layout())) {
      var _ = session.available();
      assertThat(session.parts().orElseThrow().readPieces(list, () -> true)).isFalse();
    }

    assertThat(list.size()).isBetween(100_000, 200_000);
  }

  @Test
  void download_overALinkOnWhichTheListTakesLong_goesOnMeanwhile() throws IOException {
    old.storeIn(cache);
    AtomicLong seconds = new AtomicLong();

    DownloadReport report =
        download(nginx.port(), () -> TimeUnit.SECONDS.toNanos(seconds.incrementAndGet()));

    assertThat(report.reusedBytes()).isPositive();
    assertThat(requests().stream().filter(line -> line.contains(PieceList.ENDING)))
        .hasSizeGreaterThan(2)
        .anyMatch(line -> line.contains("206"));
  }

  @Test
  void download_withNothingOlder_asksForNoList() throws IOException {
    assertThat(download().reusedBytes()).isEqualTo(0);

    assertThat(requests()).noneMatch(line -> line.contains(PieceList.ENDING));
  }

  @Test
  void download_withoutAList_fetchesAll() throws IOException {
    old.storeIn(cache);
    Files.delete(files.resolve(PIECES));

    assertThat(download().reusedBytes()).isEqualTo(bytesOfSameChunks());
  }

  @Test
  void download_withTheListOfOtherBytes_fetchesAllAndBlamesNobody() throws IOException {
    old.storeIn(cache);
    // Right in every respect but that these are not the pieces of this content.
    byte[] wrong = Arrays.copyOf(old.bytes(), edited.bytes().length);
    TestContent other = TestContent.of("other", CHUNK_BYTES, wrong);
    Path bundle = other.writeBundle(folder, HEAD_BYTES);
    Files.write(
        files.resolve(PIECES),
        PieceList.ofFile(bundle, wrong.length).encoded(edited.layout().root()));

    DownloadReport report = download();

    // Before the first edit the bytes are the same, so that some chunks are right.
    assertThat(report.reusedBytes()).isLessThan(LENGTH / 10);
  }

  @Test
  void download_withAFileThatIsNoList_fetchesAll() throws IOException {
    old.storeIn(cache);
    Files.write(files.resolve(PIECES), new byte[100]);
    assertThat(download().reusedBytes()).isEqualTo(bytesOfSameChunks());
  }

  @Test
  void download_besideRottenBytes_fetchesThemToo() throws IOException {
    old.storeIn(cache);
    Path file = cache.open(old.layout().root()).orElseThrow().contentFiles().getFirst();
    try (FileChannel content =
        FileChannel.open(TestContent.writable(file), StandardOpenOption.WRITE)) {
      content.write(ByteBuffer.allocate(LENGTH / 2), LENGTH / 4);
    }

    DownloadReport report = download();

    assertThat(report.reusedBytes()).isBetween(LENGTH / 3L, LENGTH / 2L);
  }

  /** A server that has ranges, but one only for each request, as some have. */
  private void serve(HttpExchange exchange, AtomicLong sent, boolean ranges) throws IOException {
    try (exchange) {
      byte[] file =
          Files.readAllBytes(files.resolve(exchange.getRequestURI().getPath().substring(1)));
      String asked = exchange.getRequestHeaders().getFirst("Range");
      int first = 0;
      int last = file.length - 1;
      int status = 200;
      if (ranges && asked != null && !asked.contains(",")) {
        String[] range = asked.substring("bytes=".length()).split("-", 2);
        first = Integer.parseInt(range[0]);
        last = Integer.parseInt(range[1]);
        status = 206;
        exchange
            .getResponseHeaders()
            .set("Content-Range", "bytes %d-%d/%d".formatted(first, last, file.length));
      }
      exchange.sendResponseHeaders(status, last + 1L - first);
      try (OutputStream out = exchange.getResponseBody()) {
        // Who asks for several ranges and gets a whole file closes it, at no certain byte.
        sent.addAndGet(status == 206 ? last + 1L - first : 0);
        out.write(file, first, last + 1 - first);
      }
    }
  }

  private DownloadReport downloadFromASimpleServer(AtomicLong sent, boolean ranges)
      throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      server.setExecutor(threads);
      server.createContext("/", exchange -> serve(exchange, sent, ranges));
      server.start();
      return download(server.getAddress().getPort(), () -> 0);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void download_fromAServerWithOneRangeForEachRequest_fetchesWhatHasChanged() throws IOException {
    old.storeIn(cache);
    AtomicLong sent = new AtomicLong();

    DownloadReport report = downloadFromASimpleServer(sent, true);

    assertThat(report.transferredBytes()).isBetween(1L, EDITS * 3_000L);
    assertThat(sent.get()).isBetween(1L, EDITS * 3_000L);
  }

  @Test
  void download_fromAServerThatIgnoresRanges_fetchesAll() throws IOException {
    old.storeIn(cache);

    assertThat(downloadFromASimpleServer(new AtomicLong(), false).reusedBytes())
        .isEqualTo(bytesOfSameChunks());
  }
}
