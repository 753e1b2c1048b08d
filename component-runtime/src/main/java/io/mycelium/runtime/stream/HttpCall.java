package io.mycelium.runtime.stream;

import io.mycelium.api.ComponentId;
import io.mycelium.runtime.port.HttpHeads;
import io.mycelium.runtime.port.StreamPort;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/** One HTTP request to a component on this node, as the node's server sees it. */
public final class HttpCall implements AutoCloseable {
  private final TimedLink link;
  private final Thread sender;
  private final HttpHeads.Response head;

  private HttpCall(TimedLink link, InputStream body) throws IOException {
    this.link = link;
    this.sender = Thread.ofVirtual().name("request body").start(() -> send(body, link));
    try {
      this.head = HttpHeads.Response.decode(link.read(HttpHeads.TIMEOUT).orElse(new byte[0]));
    } catch (IOException | IllegalArgumentException e) {
      close();
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Sends a request and waits for the head of the response. The body is sent meanwhile, as fast as
   * the component reads it.
   *
   * @return empty if the component serves no routes on this node
   */
  public static Optional<HttpCall> start(
      StreamExchange exchange, ComponentId component, HttpHeads.Request request, InputStream body)
      throws IOException {
    TimedLink link = exchange.openHttp(component, request.encode()).orElse(null);
    return link == null ? Optional.empty() : Optional.of(new HttpCall(link, body));
  }

  private static void send(InputStream body, TimedLink link) {
    byte[] buffer = new byte[StreamPort.MAX_CHUNK_BYTES / 4];
    try {
      for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
        // The handler may answer only after an upload of any length.
        link.restartReadTimeout();
        // No deadline: a handler may stream a long response and never read the body.
        link.write(Arrays.copyOf(buffer, count), Duration.ofDays(1));
      }
      link.finish();
    } catch (IOException | RuntimeException e) {
      link.close();
    }
  }

  /** The status and headers of the response. */
  public HttpHeads.Response head() {
    return head;
  }

  /** Copies the response's body as it arrives; fails if the component aborts it. */
  public void writeTo(OutputStream out) throws IOException {
    Optional<byte[]> chunk = link.read(HttpHeads.TIMEOUT);
    while (chunk.isPresent()) {
      out.write(chunk.get());
      out.flush();
      chunk = link.read(HttpHeads.TIMEOUT);
    }
  }

  /** Ends the call. The request's body is not read once this has returned. */
  @Override
  public void close() {
    link.close();
    sender.interrupt();
    try {
      sender.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
