package io.mycelium.node.kubernetes;

import io.mycelium.actors.capability.Capability;
import io.mycelium.api.Kubernetes;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.machine.settings.KubernetesSettings;
import io.mycelium.machine.settings.KubernetesSettings.Mode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Kubernetes of one node: its own k3s, or a cluster that it is attached to. */
public final class K3sRuntime implements Kubernetes, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(K3sRuntime.class);

  /** Losing the capability cancels residents, so single failures do not count. */
  private static final int TOLERATED_FAILURES = 2;

  private record Health(Optional<Kubeconfig> access, String remedy) {}

  private final K3sConfiguration configuration;
  private final KubernetesSettings settings;
  private final SharedState shared;
  private final K3sProcess process;
  private final K3sSupervisor supervisor;
  private final Connection connection = new Connection();
  private volatile Health health;
  private int failures;

  /** Ends a k3s that an earlier start of this node has left, if it is to run none now. */
  public K3sRuntime(K3sConfiguration configuration, SharedState shared, LongSupplier nanoTime) {
    this.configuration = configuration;
    this.settings = configuration.settings();
    this.shared = shared;
    this.process = new K3sProcess(configuration.folder(), nanoTime);
    this.supervisor = new K3sSupervisor(configuration, process, shared);
    this.health =
        new Health(
            Optional.empty(), isOn() ? "the node is starting" : KubernetesSettings.TURNED_OFF);
    if (settings.mode() != Mode.K3S) {
      process.stop();
    }
  }

  /** Whether {@link #check} is to be called. */
  public boolean isOn() {
    return settings.mode() != Mode.OFF;
  }

  /** The result of the last checks. */
  public Capability capability() {
    return new Capability(KubernetesSettings.CAPABILITY, health.remedy());
  }

  @Override
  public Optional<String> kubeconfig() {
    return health.access().map(Kubeconfig::text);
  }

  /**
   * Starts k3s if needed, checks its health and sets the cordon. Blocks; one call at a time.
   *
   * @param dedicated whether the node is a dedicated sclerotium
   */
  public void check(boolean dedicated, boolean drained) {
    try {
      ApiServer server = settings.mode() == Mode.K3S ? ofOwnK3s(dedicated, drained) : attached();
      if (!settings.nodeName().isEmpty()) {
        follow(server, drained);
      }
      failures = 0;
      process.wasHealthy();
      report(new Health(Optional.of(server.config()), ""));
    } catch (IOException e) {
      failed(
          "k3s can't be run in %s: %s".formatted(configuration.folder(), OperatorWords.reason(e)));
    } catch (RuntimeException e) {
      failed(OperatorWords.of(e));
    }
  }

  /** Evicts the pods of a drained node, as far as that is possible now. Blocks. */
  public PodEviction evict() {
    String name = settings.nodeName();
    if (!isOn() || name.isEmpty()) {
      return PodEviction.DONE;
    }
    Health now = health;
    if (now.access().isEmpty()) {
      return new PodEviction(List.of(), List.of("no pod was evicted: " + now.remedy()));
    }
    try (ApiServer server = new ApiServer(now.access().get())) {
      // The next check sets the cordon. Before that, an evicted pod could return at once.
      return new NodeObject(server.node(name)).patch(true).isPresent()
          ? new PodEviction(List.of("the pods of " + name), List.of())
          : PodEviction.round(server, name, configuration.node());
    } catch (KubernetesException e) {
      return new PodEviction(List.of(), List.of("not all pods were evicted: " + e.getMessage()));
    }
  }

  private ApiServer ofOwnK3s(boolean dedicated, boolean drained) throws IOException {
    try {
      return supervised(dedicated);
    } catch (KubernetesException e) {
      if (drained) {
        cordonThroughAnyServer();
      }
      throw e;
    }
  }

  /** A node is often drained because its k3s fails. */
  private void cordonThroughAnyServer() {
    try {
      follow(ofFleetK3s(), true);
    } catch (KubernetesException e) {
      LOG.debug("while k3s fails: {}", e.getMessage());
    }
  }

  private ApiServer supervised(boolean dedicated) throws IOException {
    if (!supervisor.supervise(dedicated)) {
      return ofFleetK3s();
    }
    ApiServer own = connection.to(Kubeconfig.read(configuration.kubeconfig()));
    supervisor.announce(own.config());
    return own;
  }

  private ApiServer attached() {
    boolean attaches = settings.mode() == Mode.ATTACH;
    Optional<Kubeconfig> given =
        !attaches
            ? Optional.empty()
            : settings
                .kubeconfig()
                .map(Kubeconfig::read)
                .or(() -> shared.kubeconfig(SharedState.KUBECONFIG));
    if (given.isPresent()) {
      return connection.to(given.get());
    }
    if (shared.known().servers().isEmpty() && shared.members().servers().isEmpty()) {
      throw attaches && shared.known().founder().isEmpty()
          ? new KubernetesException(
              "no kubeconfig, and no k3s server in the fleet: run 'mycelium secret set kubernetes kubeconfig --file FILE'")
          : shared.known().waiting();
    }
    return ofFleetK3s();
  }

  private ApiServer ofFleetK3s() {
    Kubeconfig config =
        shared
            .kubeconfig(SharedState.K3S_KUBECONFIG)
            .orElseThrow(
                () -> new KubernetesException("waits for a k3s server to store its kubeconfig"));
    return connection.toAny(config, () -> List.copyOf(shared.members().servers().values()));
  }

  private void follow(ApiServer server, boolean drained) {
    String name = settings.nodeName();
    NodeObject node = new NodeObject(server.node(name));
    node.patch(drained)
        .ifPresent(
            patch -> {
              server.patchNode(name, patch);
              LOG.info("{} the Kubernetes node {}", drained ? "cordoned" : "uncordoned", name);
            });
    Optional<String> why = node.whyNotReady();
    if (settings.mode() == Mode.K3S && why.isPresent()) {
      throw new KubernetesException(
          "the Kubernetes node %s is not ready: %s".formatted(name, why.get()));
    }
  }

  private void failed(String why) {
    if (health.access().isEmpty() || ++failures > TOLERATED_FAILURES) {
      String exit = process.lastExit();
      report(new Health(Optional.empty(), exit.isEmpty() ? why : why + "; " + exit));
    }
  }

  private void report(Health now) {
    if (!now.equals(health)) {
      LOG.info(
          "Kubernetes: {}",
          now.access().map(config -> "ready at " + config.server()).orElse(now.remedy()));
    }
    health = now;
  }

  /** Stops k3s. Its pods keep running. */
  @Override
  public void close() {
    connection.close();
    process.close();
  }
}
