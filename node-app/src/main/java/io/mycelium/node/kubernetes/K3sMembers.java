package io.mycelium.node.kubernetes;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The stored record of a k3s cluster.
 *
 * @param founder the name of the only node that may start the cluster; empty before one claims it
 * @param servers the URL of each server that has been ready, by its node's name
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record K3sMembers(String founder, Map<String, String> servers) {
  static final K3sMembers NONE = new K3sMembers("", Map.of());

  K3sMembers {
    servers = Collections.unmodifiableMap(new TreeMap<>(servers));
  }

  K3sMembers claimedBy(String node) {
    return founder.isEmpty() ? new K3sMembers(node, servers) : this;
  }

  K3sMembers withServer(String node, String url) {
    Map<String, String> more = new TreeMap<>(servers);
    more.put(node, url);
    return new K3sMembers(founder, more);
  }

  List<String> serversBesides(String node) {
    return servers.keySet().stream().filter(name -> !name.equals(node)).map(servers::get).toList();
  }

  /**
   * The servers through which a node can join; none if it is to start the cluster, or to start as
   * its only server. Throws if it must not start k3s at all.
   *
   * @param hasEtcd whether its disk has the data of a server
   */
  List<String> joinable(String node, boolean server, boolean hasEtcd) {
    if (servers.isEmpty() && !(server && founder.equals(node))) {
      throw waiting();
    }
    List<String> others = serversBesides(node);
    if (others.isEmpty() && !servers.isEmpty() && !hasEtcd) {
      throw new KubernetesException(
          "the only k3s server has lost its data: restore its data directory, or start an empty cluster with another mycelium.kubernetes.cluster-name");
    }
    return others;
  }

  /** Why there is no server yet. */
  KubernetesException waiting() {
    return new KubernetesException(
        founder.isEmpty()
            ? "k3s has no server yet: a dedicated sclerotium must have mycelium.kubernetes.mode = k3s"
            : "waits for %s to start the k3s cluster: see 'mycelium describe node %s'"
                .formatted(founder, founder));
  }
}
