package io.mycelium.host;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A web server on loopback that serves a folder, and can be made to fail. */
final class WebFolder implements AutoCloseable {
  enum Conduct {
    WORKS,
    DOWN,
    CUTS,
    STALLS
  }

  /** Each request's file with the status of its answer. */
  final List<String> answers = new CopyOnWriteArrayList<>();

  private final Path folder;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final CountDownLatch resumed = new CountDownLatch(1);
  private volatile Conduct conduct = Conduct.WORKS;

  WebFolder(Path folder) throws IOException {
    this.folder = folder;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.setExecutor(threads);
    server.start();
  }

  URI address() {
    return URI.create("http://127.0.0.1:%d/acme".formatted(server.getAddress().getPort()));
  }

  void behave(Conduct next) {
    if (conduct == Conduct.STALLS) {
      resumed.countDown();
    }
    conduct = next;
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String name = exchange.getRequestURI().getPath().replaceFirst("/acme/", "");
      Path file = folder.resolve(name);
      byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
      String tag = '"' + Digest.of(bytes).hex() + '"';
      int status =
          conduct == Conduct.DOWN
              ? 500
              : bytes.length == 0
                  ? 404
                  : tag.equals(exchange.getRequestHeaders().getFirst("If-None-Match")) ? 304 : 200;
      answers.add(name + " " + status);
      exchange.getResponseHeaders().add("ETag", tag);
      exchange.sendResponseHeaders(status, status == 200 ? bytes.length : -1);
      if (status == 200) {
        send(bytes, exchange.getResponseBody());
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  private void send(byte[] bytes, OutputStream out) throws IOException, InterruptedException {
    int most = bytes.length - 100;
    out.write(bytes, 0, most);
    out.flush();
    if (conduct == Conduct.STALLS) {
      resumed.await();
    }
    if (conduct == Conduct.CUTS) {
      throw new IOException("the connection is cut");
    }
    out.write(bytes, most, bytes.length - most);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
