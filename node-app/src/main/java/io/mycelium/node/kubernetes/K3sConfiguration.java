package io.mycelium.node.kubernetes;

import io.mycelium.machine.settings.KubernetesSettings;
import io.mycelium.machine.settings.NodeAddress;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files, the address and the flags of one node's k3s.
 *
 * @param node the node's name in the fleet
 * @param folder where the files that the node writes for k3s are
 */
public record K3sConfiguration(
    String node, NodeAddress address, Path folder, KubernetesSettings settings) {

  Path file() {
    return folder.resolve("config.yaml");
  }

  Path tokenFile() {
    return folder.resolve("token");
  }

  /** The file into which a server writes the administrator's kubeconfig. */
  Path kubeconfig() {
    return folder.resolve("kubeconfig");
  }

  /**
   * The file into which a server writes the join token, with the digest of the cluster's authority.
   */
  Path serverToken() {
    return settings.k3s().dataDir().resolve("server/token");
  }

  Path etcd() {
    return settings.k3s().dataDir().resolve("server/db/etcd");
  }

  /** The URL at which other nodes reach this node's server. */
  String url() {
    return "https://%s:%d".formatted(NodeAddress.bracketed(address.ip()), settings.k3s().apiPort());
  }

  /**
   * The content of {@link #file}.
   *
   * @param join the server to join through; empty to start the cluster
   * @param device the network interface that has the advertised address; empty for none
   */
  Map<String, Object> flags(boolean server, String join, boolean hasToken, String device) {
    Map<String, Object> flags = new TreeMap<>();
    // A kubelet refuses a loopback address, and one that no interface has.
    if (!device.isEmpty() && !InetAddress.ofLiteral(address.ip()).isLoopbackAddress()) {
      flags.put("node-ip", address.ip());
      // Flannel would follow the default route.
      flags.put("flannel-iface", device);
    }
    flags.putAll(settings.k3s().options());
    flags.put("data-dir", settings.k3s().dataDir().toString());
    flags.put("node-name", settings.nodeName());
    flags.put(join.isEmpty() ? "cluster-init" : "server", join.isEmpty() ? true : join);
    if (hasToken) {
      flags.put("token-file", tokenFile().toString());
    }
    if (server) {
      flags.putAll(settings.k3s().serverOptions());
      flags.put("https-listen-port", settings.k3s().apiPort());
      flags.put("write-kubeconfig", kubeconfig().toString());
      Object more = flags.getOrDefault("tls-san", List.of());
      flags.put(
          "tls-san",
          Stream.<Object>concat(
                  Stream.of(address.ip(), address.host()).filter(name -> !name.isEmpty()),
                  more instanceof List<?> names ? names.stream() : Stream.of(more))
              .distinct()
              .toList());
    }
    return flags;
  }
}
