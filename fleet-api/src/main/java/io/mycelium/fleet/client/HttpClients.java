package io.mycelium.fleet.client;

import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** Makes the HTTP clients of {@link ApiClient}, and closes them when a command ends. */
public final class HttpClients {
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
  private static final Set<HttpClient> OPEN = Collections.newSetFromMap(new WeakHashMap<>());

  private static volatile ApiRoutes routes = new ApiRoutes(_ -> Optional.empty());

  private HttpClients() {}

  /** Lets clients use the proxies that a finder names. Call it before the first is made. */
  public static void findRoutesWith(ApiRoutes.Finder finder) {
    routes = new ApiRoutes(finder);
  }

  static ApiRoutes routes() {
    return routes;
  }

  /**
   * A client for these nodes alone.
   *
   * @param authority the digest of the fleet's certificate authority; empty for the JDK's own list
   */
  static HttpClient of(List<URI> nodes, String authority) {
    HttpClient.Builder builder =
        HttpClient.newBuilder().connectTimeout(CONNECT_LIMIT).proxy(routes);
    if (nodes.stream().allMatch(node -> "http".equalsIgnoreCase(node.getScheme()))) {
      // The default context reads the JDK's authorities, a quarter of a short command's time.
      builder.sslContext(new SSLContext(null, null, "none") {}).sslParameters(new SSLParameters());
    } else if (!authority.isEmpty()) {
      builder.sslContext(AuthorityPin.context(authority));
    }
    HttpClient client = builder.build();
    synchronized (OPEN) {
      OPEN.add(client);
    }
    return client;
  }

  /** Closes all clients. A JVM that exits waits 0.3 s for the thread of an open one. */
  public static void closeAll() {
    synchronized (OPEN) {
      OPEN.forEach(HttpClient::shutdownNow);
    }
  }
}
