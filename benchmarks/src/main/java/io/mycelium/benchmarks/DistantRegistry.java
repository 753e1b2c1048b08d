package io.mycelium.benchmarks;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A registry on loopback with one bundle. Like hosted ones, it redirects to a storage server. Both
 * delay each request; the bandwidth is not limited.
 */
final class DistantRegistry implements AutoCloseable {
  private static final int BLOCK_BYTES = 256 << 10;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger registryRequests = new AtomicInteger();
  private final AtomicInteger storageRequests = new AtomicInteger();
  private final Duration latency;
  private final Path bundle;
  private final byte[] manifest;
  private final String digest;
  private final HttpServer storage;
  private final HttpServer registry;

  DistantRegistry(Path bundle, Digest root, Duration latency) throws IOException {
    this.bundle = bundle;
    this.latency = latency;
    // Only a name here: neither client checks the digest of the whole blob.
    this.digest = "sha256:" + root.hex();
    this.manifest =
        """
        {"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json",
         "artifactType": "application/vnd.mycelium.bundle",
         "layers": [{"mediaType": "application/vnd.mycelium.bundle", "digest": "%s", "size": %d}],
         "annotations": {"io.mycelium.bundle.root": "%s"}}
        """
            .formatted(digest, Files.size(bundle), root.hex())
            .getBytes(StandardCharsets.UTF_8);
    this.storage = start(storageRequests, this::serveBlob);
    this.registry = start(registryRequests, this::serveRegistry);
  }

  private HttpServer start(AtomicInteger requests, HttpHandler handler) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.setExecutor(threads);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.incrementAndGet();
            Deadline.pauseUnlessInterrupted(latency);
            handler.handle(exchange);
          }
        });
    server.start();
    return server;
  }

  private void serveRegistry(HttpExchange exchange) throws IOException {
    if (exchange.getRequestURI().getPath().contains("/manifests/")) {
      exchange.sendResponseHeaders(200, manifest.length);
      exchange.getResponseBody().write(manifest);
    } else {
      exchange.getResponseHeaders().set("Location", "http://" + host(storage) + "/blob");
      exchange.sendResponseHeaders(307, -1);
    }
  }

  private void serveBlob(HttpExchange exchange) throws IOException {
    long size = Files.size(bundle);
    String range = exchange.getRequestHeaders().getFirst("Range");
    String[] ends = (range == null ? "bytes=0-" + (size - 1) : range).split("[=-]", -1);
    long first = Long.parseLong(ends[1]);
    long left = Long.parseLong(ends[2]) + 1 - first;
    if (range != null) {
      exchange
          .getResponseHeaders()
          .set("Content-Range", "bytes %s-%s/%d".formatted(ends[1], ends[2], size));
    }
    exchange.sendResponseHeaders(range == null ? 200 : 206, left);
    try (InputStream in = Files.newInputStream(bundle);
        OutputStream out = exchange.getResponseBody()) {
      in.skipNBytes(first);
      byte[] block = new byte[BLOCK_BYTES];
      for (; left > 0; left -= BLOCK_BYTES) {
        out.write(block, 0, in.readNBytes(block, 0, (int) Math.min(left, BLOCK_BYTES)));
      }
    }
  }

  private static String host(HttpServer server) {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  /** The repository as a source. */
  URI repository() {
    return URI.create("oci+http://%s/bundles".formatted(host(registry)));
  }

  /** The bundle's blob at the registry. */
  String blob() {
    return "http://%s/v2/bundles/blobs/%s".formatted(host(registry), digest);
  }

  /** The requests to the registry since the last call. */
  int takeRegistryRequests() {
    return registryRequests.getAndSet(0);
  }

  /** The requests to the storage server since the last call. */
  int takeStorageRequests() {
    return storageRequests.getAndSet(0);
  }

  @Override
  public void close() {
    registry.stop(0);
    storage.stop(0);
    threads.shutdownNow();
  }
}
