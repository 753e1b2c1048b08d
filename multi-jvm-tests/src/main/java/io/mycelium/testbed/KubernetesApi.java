package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.SparePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A real kube-apiserver with RBAC and its etcd, on loopback. There is no kubelet, so pods are
 * admitted and stored but never run. The programs must be on the PATH; conda-forge has them in
 * {@code etcd}, {@code kubernetes-server} and {@code kubernetes-client}.
 */
public final class KubernetesApi implements AutoCloseable {
  private final Path folder;
  private final List<Process> servers = new ArrayList<>();
  private final URI address;

  private KubernetesApi(Path folder, int port) {
    this.folder = folder;
    this.address = URI.create("https://127.0.0.1:" + port);
  }

  /**
   * Starts an empty cluster with its files and logs in this folder, and waits until it is ready.
   */
  public static KubernetesApi start(Path folder) {
    try {
      List<Integer> ports = Stream.generate(SparePorts::next).limit(3).toList();
      KubernetesApi api =
          new KubernetesApi(Files.createDirectories(folder.toAbsolutePath()), ports.getFirst());
      try {
        api.writeCredentials();
        api.startServers("http://127.0.0.1:" + ports.get(1), "http://127.0.0.1:" + ports.get(2));
      } catch (IOException | RuntimeException e) {
        api.close();
        throw e;
      }
      return api;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void writeCredentials() throws IOException {
    String token = UUID.randomUUID().toString();
    Files.writeString(folder.resolve("tokens.csv"), token + ",admin,admin,system:masters\n");
    Files.writeString(folder.resolve("accounts.key"), newPrivateKey());
    Files.writeString(
        kubeconfig(),
        """
        apiVersion: v1
        kind: Config
        current-context: test
        contexts: [{name: test, context: {cluster: test, user: admin}}]
        clusters: [{name: test, cluster: {server: "%s", certificate-authority: apiserver.crt}}]
        users: [{name: admin, user: {token: "%s"}}]
        """
            .formatted(address, token));
  }

  private static String newPrivateKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048);
      byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
      return "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
          .formatted(Base64.getMimeEncoder().encodeToString(key));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private void startServers(String etcd, String etcdPeer) {
    serve(
        "etcd",
        "--data-dir=etcd",
        "--listen-client-urls=" + etcd,
        "--advertise-client-urls=" + etcd,
        "--listen-peer-urls=" + etcdPeer,
        "--initial-advertise-peer-urls=" + etcdPeer,
        "--initial-cluster=default=" + etcdPeer);
    serve(
        "kube-apiserver",
        "--etcd-servers=" + etcd,
        "--bind-address=127.0.0.1",
        "--secure-port=" + address.getPort(),
        // Endpoints may not be loopback addresses.
        "--advertise-address=127.0.0.1",
        "--endpoint-reconciler-type=none",
        "--cert-dir=.",
        "--token-auth-file=tokens.csv",
        "--authorization-mode=RBAC",
        "--service-account-issuer=" + address,
        "--service-account-key-file=accounts.key",
        "--service-account-signing-key-file=accounts.key",
        "--service-cluster-ip-range=10.96.0.0/24");
    Waiting.awaitTrue(
        "a ready kube-apiserver (its log is in %s)".formatted(folder),
        Waiting.LIMIT,
        () -> {
          requireAlive();
          return Files.exists(authority()) && run("kubectl", "get", "--raw=/readyz").code() == 0;
        });
  }

  private void requireAlive() {
    if (!servers.stream().allMatch(Process::isAlive)) {
      throw new FleetException("a server of Kubernetes has ended:\n" + FleetLogs.tail(log()));
    }
  }

  /** Starts these controllers of kube-controller-manager, such as {@code statefulset}. */
  public void startControllers(String... names) {
    serve(
        "kube-controller-manager",
        "--kubeconfig=" + kubeconfig(),
        "--controllers=" + String.join(",", names),
        "--leader-elect=false",
        "--secure-port=0");
  }

  private void serve(String... command) {
    try {
      servers.add(
          builder(command)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
              .start());
    } catch (IOException e) {
      throw new FleetException(
          "%s can't be started: install etcd and kubernetes-server from conda-forge"
              .formatted(command[0]),
          e);
    }
  }

  private Path log() {
    return folder.resolve("servers.log");
  }

  /** The URL of the API server. */
  public URI address() {
    return address;
  }

  /** The PEM file with the authority of the server's certificate. */
  public Path authority() {
    return folder.resolve("apiserver.crt");
  }

  /** The kubeconfig file of an administrator. */
  public Path kubeconfig() {
    return folder.resolve("kubeconfig");
  }

  /** Runs a client, such as kubectl or helm, as the administrator. */
  public Verbs.Ended run(String... command) {
    return Programs.run(builder(command));
  }

  /** Runs a client that must succeed; returns its output. */
  public String done(String... command) {
    return Programs.done(builder(command));
  }

  /** The result of {@code kubectl get} with these arguments. */
  public JsonNode get(String... arguments) {
    return Json.parse(
        done(
            Stream.concat(Stream.of("kubectl", "get", "--output=json"), Stream.of(arguments))
                .toArray(String[]::new)));
  }

  /** Writes the folder that a pod with this service account finds mounted, and returns it. */
  public Path serviceAccount(String namespace, String name) {
    try {
      Path mount = Files.createTempDirectory(folder, "account");
      Files.writeString(
          mount.resolve("token"),
          done("kubectl", "create", "token", name, "--namespace", namespace).strip());
      Files.writeString(mount.resolve("namespace"), namespace);
      Files.copy(authority(), mount.resolve("ca.crt"));
      return mount;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // With a home of their own, clients neither read nor change the user's configuration.
  private ProcessBuilder builder(String... command) {
    ProcessBuilder builder = Programs.builder(List.of(command)).directory(folder.toFile());
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("HOME", folder.toString());
    builder.environment().put("KUBECONFIG", kubeconfig().toString());
    return builder;
  }

  /** Kills the servers. The folder stays. */
  @Override
  public void close() {
    servers.reversed().forEach(server -> server.destroyForcibly().onExit().join());
  }
}
