package io.mycelium.node.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * One round of evicting the pods of a Kubernetes node.
 *
 * @param leaving the pods that are evicted and not gone yet, or that a disruption budget holds back
 * @param problems the obstacles that waiting will not remove
 */
public record PodEviction(List<String> leaving, List<String> problems) {
  /** No pods are left. */
  public static final PodEviction DONE = new PodEviction(List.of(), List.of());

  /**
   * Evicts the pods that a controller would restart elsewhere, except the pod that is named like
   * this node. Blocks.
   */
  static PodEviction round(ApiServer server, String kubernetesNode, String ownName) {
    List<String> leaving = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    for (JsonNode pod : server.podsOn(kubernetesNode)) {
      String namespace = pod.at("/metadata/namespace").asText();
      String name = pod.at("/metadata/name").asText();
      String controller =
          pod.at("/metadata/ownerReferences")
              .valueStream()
              .filter(owner -> owner.path("controller").asBoolean())
              .map(owner -> owner.path("kind").asText())
              .findFirst()
              .orElse("");
      // The kubelet owns a static pod in the name of its node.
      if (controller.matches("DaemonSet|Node")
          || name.equals(ownName)
          || pod.at("/status/phase").asText().matches("Succeeded|Failed")) {
        continue;
      }
      String shown = "pod %s/%s".formatted(namespace, name);
      if (pod.path("metadata").has("deletionTimestamp")) {
        leaving.add(shown);
      } else if (controller.isEmpty()) {
        problems.add(
            "%s has no controller that would start it elsewhere; delete it with kubectl"
                .formatted(shown));
      } else {
        try {
          leaving.add(
              server.evict(namespace, name)
                  ? shown
                  : shown + " (its disruption budget holds it back)");
        } catch (KubernetesException e) {
          problems.add("%s was not evicted: %s".formatted(shown, e.getMessage()));
        }
      }
    }
    return new PodEviction(leaving, problems);
  }
}
