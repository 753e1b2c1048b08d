package io.mycelium.testbed;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** The node and the warden on one host of a {@link HostFleet}. {@link #host} has more faults. */
public final class HostNode {
  /** The port of the HTTP API. */
  public static final int API_PORT = 7480;

  /** The port of the cluster's control plane. */
  public static final int CLUSTER_PORT = 7481;

  /** The port of the data plane. */
  public static final int DATA_PORT = 7482;

  /** The default fleet directory, relative to a host's disk. */
  static final String DATA = ".mycelium/fleet";

  private static final Duration PROBE_LIMIT = Duration.ofSeconds(3);

  private final HostFleet fleet;
  private final Host host;
  private final String name;
  private final String id;
  private final Tunnel tunnel;
  private final HttpClient client;
  private final NodeApi api;
  private volatile @Nullable Process service;

  /** For a node that has become ready on this host. */
  HostNode(HostFleet fleet, Host host, Path authority, String token) {
    this.fleet = fleet;
    this.host = host;
    this.name = entry(host).name();
    this.id = entry(host).id();
    this.tunnel = Tunnel.proxy(fleet.client(), host, API_PORT);
    this.client =
        NodeApi.clientBuilder()
            .proxy(ProxySelector.of(tunnel.address()))
            .sslContext(trusting(authority))
            .build();
    this.api = new NodeApi(client, URI.create(url(host)), token);
    host.onRestart(this::start);
  }

  static String url(Host host) {
    return "https://%s:%d".formatted(host.name(), API_PORT);
  }

  private static WardenFile.Entry entry(Host host) {
    return WardenFile.read(host.file(DATA)).nodes().getFirst();
  }

  static SSLContext trusting(Path authority) {
    try (InputStream pem = Files.newInputStream(authority)) {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      trusted.setCertificateEntry(
          "authority", CertificateFactory.getInstance("X.509").generateCertificate(pem));
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new FleetException(authority + " holds no certificate", e);
    }
  }

  /** The node's name in the fleet. */
  public String name() {
    return name;
  }

  /** The node id, which stays the same across restarts. */
  public String id() {
    return id;
  }

  /** The host that the node runs on. */
  public Host host() {
    return host;
  }

  /** The node's HTTP API, reached over TLS from the fleet's client host. */
  public NodeApi api() {
    return api;
  }

  /** The command line on the node's host, with that host's fleet directory. */
  public Verbs verbs() {
    return fleet.verbsOn(host);
  }

  /** Whether the node passes a readiness probe from the client host within seconds. */
  public boolean isReady() {
    return host.isOn() && api.isReady(PROBE_LIMIT);
  }

  /** Waits until the node is ready. */
  public HostNode awaitReady() {
    Waiting.awaitTrue(this + " to be ready", Waiting.LIMIT, this::isReady);
    return this;
  }

  /** Kills the node's JVM only. Its warden reports the death and starts it again. */
  public HostNode kill() {
    Processes.kill(jvm().pid(), Waiting.LIMIT);
    return this;
  }

  /** Stops the node's JVM with SIGSTOP. Its warden and the programs of its tasks go on. */
  public Fault freeze() {
    List<ProcessHandle> jvm = List.of(jvm());
    return fleet.network().fault("freeze the node of " + host, Signals.freeze(() -> jvm));
  }

  /** Kills the warden only; undoing the fault starts a new one, which adopts the node. */
  public Fault killWarden() {
    Processes.kill(warden().pid(), Waiting.LIMIT);
    return fleet.network().fault("kill the warden of " + host, this::start);
  }

  ProcessHandle warden() {
    return process("warden", () -> WardenFile.read(host.file(DATA)).pid());
  }

  ProcessHandle jvm() {
    return process("node", () -> entry(host).pid());
  }

  /** Waits, because the process may be between two starts. */
  private ProcessHandle process(String role, LongSupplier id) {
    return Waiting.awaitPresent(
        "a %s on %s".formatted(role, host), Waiting.LIMIT, () -> host.process(id.getAsLong()));
  }

  /** Runs {@code mycelium up} as a service manager would, without waiting. */
  void start() {
    if (host.isOn()) {
      service = host.start(verbs().builder(Map.of(), "up"));
    }
  }

  /** Starts the warden again if the last {@code mycelium up} has ended. */
  void keepRunning() {
    Process last = service;
    if (last != null && !last.isAlive()) {
      start();
    }
  }

  void disconnect() {
    client.shutdownNow();
    tunnel.close();
  }

  @Override
  public String toString() {
    return "the node of " + host;
  }
}
