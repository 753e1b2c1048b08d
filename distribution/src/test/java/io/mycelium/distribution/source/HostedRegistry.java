package io.mycelium.distribution.source;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A registry and web server in memory, which a test gives the habits of a hosted service. */
final class HostedRegistry implements AutoCloseable {
  /** Short pauses, and no environment variables. */
  static final HttpSettings SETTINGS =
      new HttpSettings(
          Duration.ofSeconds(30),
          Duration.ofSeconds(30),
          3,
          3,
          new Retries(3, Duration.ofMillis(1), Duration.ofMillis(200)),
          name -> null);

  /** Sees each request first. */
  @FunctionalInterface
  interface Habit {
    /** Whether it has answered. */
    boolean answers(HttpExchange exchange) throws IOException;
  }

  /** By the last part of their path. */
  final Map<String, byte[]> files = new ConcurrentHashMap<>();

  /** Method and address of each request. */
  final List<String> requests = new CopyOnWriteArrayList<>();

  volatile Habit habit = exchange -> false;

  /** Whether the answer to a HEAD has the file's digest. */
  volatile boolean namesDigests;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;

  HostedRegistry() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            if (!habit.answers(exchange)) {
              serve(exchange);
            }
          }
        });
    server.start();
  }

  String host() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private void serve(HttpExchange exchange) throws IOException {
    String name = exchange.getRequestURI().getPath().replaceFirst(".*/", "");
    byte[] file = files.get(name);
    switch (exchange.getRequestMethod()) {
      case "POST" -> answer(exchange, 202, "Location", "upload?state=1");
      case "PUT" -> {
        String query = exchange.getRequestURI().getQuery();
        files.put(
            name.equals("upload") ? query.replaceFirst(".*digest=", "") : name,
            exchange.getRequestBody().readAllBytes());
        exchange.sendResponseHeaders(201, -1);
      }
      case "HEAD" -> {
        if (namesDigests && file != null) {
          String digest = OciManifest.written(Digest.of(file));
          exchange.getResponseHeaders().set("Docker-Content-Digest", digest);
        }
        exchange.sendResponseHeaders(file == null ? 404 : 200, -1);
      }
      default -> {
        if (file == null) {
          exchange.sendResponseHeaders(404, -1);
        } else {
          send(exchange, file, file.length);
        }
      }
    }
  }

  /** Sends a file, or at most so many bytes of the range that is asked for. */
  static void send(HttpExchange exchange, byte[] file, int maxBytes) throws IOException {
    String range = exchange.getRequestHeaders().getFirst("Range");
    int first = 0;
    int length = file.length;
    if (range != null) {
      String[] ends = range.split("[=-]", -1);
      first = Integer.parseInt(ends[1]);
      length = Math.min(maxBytes, Integer.parseInt(ends[2]) + 1 - first);
      exchange
          .getResponseHeaders()
          .set("Content-Range", "bytes %d-%d/%d".formatted(first, first + length - 1, file.length));
    }
    exchange.sendResponseHeaders(range == null ? 200 : 206, length);
    exchange.getResponseBody().write(file, first, length);
  }

  /** Answers with a header and no body; always true. */
  static boolean answer(HttpExchange exchange, int status, String header, String value)
      throws IOException {
    exchange.getRequestBody().readAllBytes();
    exchange.getResponseHeaders().set(header, value);
    exchange.sendResponseHeaders(status, -1);
    return true;
  }

  /** Answers with a text; always true. */
  static boolean answer(HttpExchange exchange, int status, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
    return true;
  }

  static String authorization(HttpExchange exchange) {
    return String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
