package io.mycelium.api;

import java.util.Optional;

/** Access to the Kubernetes cluster that the node runs or is attached to. */
public interface Kubernetes {
  /**
   * A self-contained kubeconfig with one context; empty while the node lacks the capability {@code
   * kubernetes}. It holds credentials, so keep it out of logs. Server and credentials can change:
   * ask again when a request fails.
   */
  Optional<String> kubeconfig();
}
