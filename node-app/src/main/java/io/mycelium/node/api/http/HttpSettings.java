package io.mycelium.node.api.http;

import io.mycelium.machine.settings.TlsListener;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the HTTP server.
 *
 * @param host the address to listen on
 * @param port the port, 0 to let the system choose
 * @param allowedHosts the host names that a request may name besides the loopback ones
 * @param maxRequests the most requests at once, streams apart
 * @param maxStreams the most streams at once
 * @param tls the listener for other machines, if there is one
 */
public record HttpSettings(
    String host,
    int port,
    Set<String> allowedHosts,
    int maxRequests,
    int maxStreams,
    @Nullable TlsListener tls) {
  /** The default of {@code maxRequests}. */
  public static final int MAX_REQUESTS = 64;

  /** The default of {@code maxStreams}. */
  public static final int MAX_STREAMS = 32;

  /** Refuses ports and limits out of range. */
  public HttpSettings {
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("HTTP port %d is not within 0 to 65535".formatted(port));
    }
    if (maxRequests < 1 || maxStreams < 1) {
      throw new IllegalArgumentException(
          "HTTP limits must be at least 1: maxRequests=%d, maxStreams=%d"
              .formatted(maxRequests, maxStreams));
    }
    allowedHosts = Set.copyOf(allowedHosts);
  }

  /** Without TLS. */
  public HttpSettings(
      String host, int port, Set<String> allowedHosts, int maxRequests, int maxStreams) {
    this(host, port, allowedHosts, maxRequests, maxStreams, null);
  }

  /** The same with a TLS listener too. */
  public HttpSettings withTls(TlsListener listener) {
    return new HttpSettings(host, port, allowedHosts, maxRequests, maxStreams, listener);
  }

  /** The same on another port. */
  public HttpSettings withPort(int other) {
    return new HttpSettings(host, other, allowedHosts, maxRequests, maxStreams, tls);
  }

  /** Loopback only, with the default limits. */
  public static HttpSettings loopback(int port) {
    return new HttpSettings("127.0.0.1", port, Set.of(), MAX_REQUESTS, MAX_STREAMS);
  }
}
