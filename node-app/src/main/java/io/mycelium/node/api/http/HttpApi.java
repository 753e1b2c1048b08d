package io.mycelium.node.api.http;

import io.mycelium.machine.identity.PinnedPost;
import io.mycelium.machine.settings.TlsListener;
import java.net.BindException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP server of a node. Each request runs on a virtual thread of its own. */
public final class HttpApi implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);
  private static final int MAX_THREADS = 16;
  private static final int MIN_THREADS = 4;
  private static final int IDLE_MS = 30_000;
  private static final int MAX_HEADER_BYTES = 8 * 1024;
  private static final int ACCEPT_QUEUE = 64;
  private static final long STOP_MS = 1_000;

  private final Server server;
  private final ServerConnector connector;

  private final HttpSettings settings;

  private HttpApi(Server server, ServerConnector connector, HttpSettings settings) {
    this.settings = settings;
    this.server = server;
    this.connector = connector;
  }

  /** Starts to listen; the refusal names an address that can't be bound. */
  public static HttpApi start(HttpSettings settings, Tokens tokens, List<Route> routes) {
    return start(settings, tokens, routes, _ -> {});
  }

  /** The same; {@code refusals} receives each refused login, and must not block. */
  public static HttpApi start(
      HttpSettings settings, Tokens tokens, List<Route> routes, Consumer<RefusedLogin> refusals) {
    QueuedThreadPool threads = new QueuedThreadPool(MAX_THREADS, MIN_THREADS);
    threads.setName("http");
    threads.setDaemon(true);
    threads.setVirtualThreadsExecutor(Executors.newVirtualThreadPerTaskExecutor());
    Server server = new Server(threads);
    server.setStopTimeout(STOP_MS);
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setSendDateHeader(false);
    http.setRequestHeaderSize(MAX_HEADER_BYTES);
    // The name of an instance holds a slash. Routes split a path before they decode its parts.
    http.setUriCompliance(
        UriCompliance.RFC3986.with(
            "names with slashes", UriCompliance.Violation.AMBIGUOUS_PATH_SEPARATOR));
    ServerConnector connector = new ServerConnector(server, 1, 1, new HttpConnectionFactory(http));
    listen(connector, settings.host(), settings.port());
    TlsListener tls = settings.tls();
    if (tls != null) {
      listen(secure(server, http, tls), tls.bind(), tls.port());
    }
    server.setErrorHandler(new JsonErrors(MAX_HEADER_BYTES));
    server.setHandler(new OpenRequests(new Gatekeeper(settings, tokens, routes, refusals)));
    HttpApi api = new HttpApi(server, connector, settings);
    api.open();
    return api;
  }

  private static ServerConnector secure(Server server, HttpConfiguration http, TlsListener tls) {
    SslContextFactory.Server factory = new SslContextFactory.Server();
    factory.setSslContext(tls.context());
    factory.setIncludeProtocols("TLSv1.3");
    HttpConfiguration https = new HttpConfiguration(http);
    // The allow list checks the host; the certificate need not name a load balancer.
    https.addCustomizer(new SecureRequestCustomizer(false));
    List<ConnectionFactory> protocols = new ArrayList<>();
    if (tls.dataPlane() != null) {
      protocols.add(new DetectorConnectionFactory(new DataPlaneRelay(tls.dataPlane())));
      https.addCustomizer(
          (request, headers) -> {
            headers.put(PinnedPost.DATA_PLANE_HEADER, "1");
            return request;
          });
    }
    protocols.add(new SslConnectionFactory(factory, "http/1.1"));
    protocols.add(new HttpConnectionFactory(https));
    return new ServerConnector(server, 1, 1, protocols.toArray(ConnectionFactory[]::new));
  }

  private static void listen(ServerConnector connector, String host, int port) {
    connector.setHost(host);
    connector.setPort(port);
    connector.setIdleTimeout(IDLE_MS);
    connector.setAcceptQueueSize(ACCEPT_QUEUE);
    connector.getServer().addConnector(connector);
  }

  private ServerConnector lastConnector() {
    return (ServerConnector) List.of(server.getConnectors()).getLast();
  }

  private void open() {
    ServerConnector opening = connector;
    try {
      opening.open();
      opening = lastConnector();
      opening.open();
      server.start();
    } catch (Exception e) {
      connector.close();
      close();
      Throwable cause = e.getCause() instanceof BindException bind ? bind : e;
      throw new IllegalStateException(
          ("HTTP address %s:%d can't be bound (%s); choose another port or stop the process"
                  + " that uses it")
              .formatted(opening.getHost(), opening.getPort(), cause.getMessage()),
          e);
    }
  }

  /** The port that the server listens on. */
  public int port() {
    return connector.getLocalPort();
  }

  /** The base address for clients: that of the TLS listener, if there is one. */
  public URI address() {
    TlsListener tls = settings.tls();
    if (tls != null) {
      return TlsListener.url(tls.host(), lastConnector().getLocalPort());
    }
    return URI.create("http://" + connector.getHost() + ":" + port());
  }

  @Override
  public void close() {
    // Jetty would also wait for connections that are only kept open.
    if (server.getDescendant(OpenRequests.class).count() == 0) {
      server.setStopTimeout(0);
    }
    try {
      server.stop();
    } catch (TimeoutException e) {
      // The server has stopped; some request had not ended by itself.
      LOG.info("requests were cut off after {} ms", STOP_MS, e);
    } catch (Exception e) {
      throw new IllegalStateException("the HTTP server did not stop", e);
    }
  }
}
