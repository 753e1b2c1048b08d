package io.mycelium.node.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.api.Json;
import io.mycelium.machine.identity.PrivateFiles;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Keeps {@code k3s server} or {@code k3s agent} running, and tells the fleet of a ready server. */
final class K3sSupervisor {
  private static final int KUBELET_PORT = 10_250;

  private final K3sConfiguration configuration;
  private final K3sProcess process;
  private final SharedState shared;
  private boolean server;
  private boolean startedRemoved;

  K3sSupervisor(K3sConfiguration configuration, K3sProcess process, SharedState shared) {
    this.configuration = configuration;
    this.process = process;
    this.shared = shared;
  }

  /** Returns whether k3s runs as a server; throws while it does not run. */
  boolean supervise(boolean dedicated) throws IOException {
    // k3s leaves the tombstone when the member is removed, and runs on without serving.
    boolean removed = Files.exists(configuration.etcd().resolve("tombstone"));
    // The folder alone is there before a join, which may fail.
    boolean hasEtcd = !removed && Files.isDirectory(configuration.etcd().resolve("member/wal"));
    boolean running = process.poll();
    // A member of etcd stays one, since turning it into an agent could cost the quorum.
    if (running && (server ? !isNew(removed) : !dedicated)) {
      return server;
    }
    if (running) {
      process.stop();
    }
    if (!process.mayStart()) {
      throw new KubernetesException("k3s will be started again");
    }
    server = dedicated || hasEtcd;
    startedRemoved = removed;
    start(hasEtcd);
    throw new KubernetesException("k3s is starting");
  }

  /** A server that starts with a tombstone takes a moment to delete it. */
  private boolean isNew(boolean removed) {
    startedRemoved &= removed;
    return removed && !startedRemoved;
  }

  private void start(boolean hasEtcd) throws IOException {
    // Before the claim: a node that can't run k3s must not become the founder.
    Path program = program();
    requireRoot();
    PrivateFiles.createDirectories(configuration.folder());
    String node = configuration.node();
    K3sMembers members = shared.members();
    // The k3s of a killed node serves until now, when the journal has answered.
    process.stop();
    requireNoKubelet();
    if (server && members.founder().isEmpty()) {
      members = shared.update(stored -> stored.claimedBy(node));
    }
    List<String> joinable = members.joinable(node, server, hasEtcd);
    // A new cluster makes its own token; the secret may be that of an earlier one.
    Optional<byte[]> token =
        members.servers().isEmpty() ? Optional.empty() : shared.secret(SharedState.K3S_TOKEN);
    if (token.isPresent()) {
      DurableFile.replace(configuration.tokenFile(), token.get(), DurableFile.OWNER_ONLY);
    } else if (!joinable.isEmpty() && !hasEtcd) {
      throw new KubernetesException("waits for a k3s server to store the join token");
    }
    String join = joinable.isEmpty() ? "" : ready(joinable);
    DurableFile.replace(
        configuration.file(),
        Json.MAPPER
            .writerWithDefaultPrettyPrinter()
            .writeValueAsBytes(configuration.flags(server, join, token.isPresent(), device())),
        DurableFile.OWNER_ONLY);
    process.start(
        List.of(
            program.toString(),
            server ? "server" : "agent",
            "--config",
            configuration.file().toString()));
  }

  /** Any server if none is ready: after a power loss, each waits for the others. */
  private String ready(List<String> servers) {
    try (Connection probe = new Connection()) {
      return shared
          .kubeconfig(SharedState.K3S_KUBECONFIG)
          .map(config -> probe.toAny(config, () -> servers).config().server())
          .orElse(servers.getFirst());
    } catch (KubernetesException e) {
      return servers.getFirst();
    }
  }

  private String device() throws IOException {
    NetworkInterface found =
        NetworkInterface.getByInetAddress(InetAddress.ofLiteral(configuration.address().ip()));
    return found == null ? "" : found.getName();
  }

  private Path program() {
    String name = configuration.settings().k3s().program();
    return Pattern.compile(":")
        .splitAsStream(System.getenv().getOrDefault("PATH", ""))
        .map(folder -> Path.of(folder).resolve(name))
        .filter(file -> file.isAbsolute() && Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst()
        .orElseThrow(
            () ->
                new KubernetesException(
                    "the program '%s' is not found: install k3s on the node's PATH, or set mycelium.kubernetes.program"
                        .formatted(name)));
  }

  private void requireRoot() throws IOException {
    Path status = Path.of("/proc/self/status");
    if (!Files.exists(status)) {
      throw new KubernetesException("k3s needs Linux: set mycelium.kubernetes.mode = attach");
    }
    if (Files.readAllLines(status).stream()
            .noneMatch(line -> line.matches("Uid:\\s+\\d+\\s+0\\s.*"))
        && !String.valueOf(configuration.settings().k3s().options().get("rootless"))
            .equals("true")) {
      throw new KubernetesException(
          "k3s needs root: run the node as root, or run k3s as a service and set mycelium.kubernetes.mode = attach");
    }
  }

  /** A second k3s would take over the sockets and the network of the first. */
  private void requireNoKubelet() throws IOException {
    try {
      new ServerSocket(KUBELET_PORT, 1, InetAddress.getByName(configuration.address().bind()))
          .close();
    } catch (BindException e) {
      throw new KubernetesException(
          "port %d is in use, so this machine has a kubelet already: stop it, or set mycelium.kubernetes.mode = attach"
              .formatted(KUBELET_PORT));
    }
  }

  /** Stores the secrets and the address that others need to join this ready server, if missing. */
  void announce(Kubeconfig own) {
    // INVARIANT: a record with a server has the secrets of its cluster, so they are written first.
    boolean founding = shared.known().servers().isEmpty();
    if (founding || shared.secret(SharedState.K3S_TOKEN).isEmpty()) {
      shared.setSecret(
          SharedState.K3S_TOKEN,
          new String(Kubeconfig.bytesOf(configuration.serverToken()), UTF_8).strip());
    }
    // k3s renews the certificate when it starts close to its end.
    if (founding
        || shared
            .kubeconfig(SharedState.K3S_KUBECONFIG)
            .map(stored -> ClientTls.end(stored).isBefore(ClientTls.end(own)))
            .orElse(true)) {
      shared.setSecret(SharedState.K3S_KUBECONFIG, own.at(configuration.url()).text());
    }
    if (!configuration.url().equals(shared.known().servers().get(configuration.node()))) {
      var _ = shared.update(stored -> stored.withServer(configuration.node(), configuration.url()));
    }
  }
}
