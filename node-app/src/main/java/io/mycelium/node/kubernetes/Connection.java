package io.mycelium.node.kubernetes;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the client of one API server for as long as that server is ready. */
final class Connection implements AutoCloseable {
  private volatile @Nullable ApiServer current;

  /** The kubeconfig's server, if it is ready. */
  ApiServer to(Kubeconfig config) {
    ApiServer server = current;
    if (server == null || !server.config().equals(config)) {
      close();
      server = new ApiServer(config);
      current = server;
    }
    server.requireReady();
    return server;
  }

  /** The server in use if it is ready, and else the first ready one of {@code servers}. */
  ApiServer toAny(Kubeconfig config, Supplier<List<String>> servers) {
    ApiServer inUse = current;
    String tried = inUse == null ? "" : inUse.config().server();
    KubernetesException failure = new KubernetesException("k3s has no server yet");
    if (inUse != null && inUse.config().equals(config.at(tried))) {
      try {
        return to(inUse.config());
      } catch (KubernetesException e) {
        failure = e;
      }
    } else {
      tried = "";
    }
    for (String server : servers.get()) {
      try {
        if (!server.equals(tried)) {
          return to(config.at(server));
        }
      } catch (KubernetesException e) {
        failure = e;
      }
    }
    throw failure;
  }

  @Override
  public void close() {
    ApiServer server = current;
    current = null;
    if (server != null) {
      server.close();
    }
  }
}
