package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import io.mycelium.actors.wording.StoredCode;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * How one node uses Kubernetes, read from {@code mycelium.kubernetes}.
 *
 * @param nodeName the Node object that is cordoned on a drain; empty for none
 * @param kubeconfig the file of the cluster to attach to; without it, a secret is used
 */
public record KubernetesSettings(Mode mode, String nodeName, Optional<Path> kubeconfig, K3s k3s) {
  /** The capability of a node that reaches a Kubernetes API server. */
  public static final String CAPABILITY = "kubernetes";

  /** Why a node whose mode is off lacks that capability. */
  public static final String TURNED_OFF =
      StoredCode.TURNED_OFF.text() + "set mycelium.kubernetes.mode to k3s or attach";

  private static final String PATH = "mycelium.kubernetes";
  private static final int MAX_CLUSTER_CHARS = 40;
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?");
  private static final Pattern OPTION = Pattern.compile("[a-z][a-z0-9-]*");

  /** The node sets these flags of k3s itself, or would lose track of k3s with them. */
  private static final Set<String> MANAGED =
      Set.of(
          "cluster-init",
          "cluster-reset",
          "config",
          "data-dir",
          "datastore-endpoint",
          "disable-agent",
          "disable-apiserver",
          "disable-etcd",
          "https-listen-port",
          "node-name",
          "server",
          "token",
          "token-file",
          "with-node-id",
          "write-kubeconfig");

  /** The source of the node's Kubernetes cluster. */
  public enum Mode {
    /** The node uses no Kubernetes. */
    OFF,
    /** The node runs k3s. */
    K3S,
    /** The node uses a cluster that it does not run. */
    ATTACH,
    /** Another node of the machine runs k3s, and this node uses that cluster. */
    BESIDE_K3S
  }

  /**
   * The settings of k3s.
   *
   * @param options flags of k3s for servers and agents
   * @param serverOptions flags for servers only
   */
  public record K3s(
      String cluster,
      String program,
      Path dataDir,
      int apiPort,
      Map<String, Object> options,
      Map<String, Object> serverOptions) {}

  /**
   * The settings of the node with this directory; refuses a wrong one by its key.
   *
   * @param firstOfMachine k3s runs once on a machine, so further nodes attach unless the mode is
   *     set for them by name
   */
  public static KubernetesSettings from(Config all, Path nodeDirectory, boolean firstOfMachine) {
    Config config = all.getConfig(PATH);
    String node = String.valueOf(nodeDirectory.getFileName());
    boolean byName =
        all.hasPath(ConfigUtil.joinPath("mycelium", "nodes", node, "kubernetes", "mode"));
    Mode asked = mode(config.getString("mode"));
    Mode mode = asked == Mode.K3S && !firstOfMachine && !byName ? Mode.BESIDE_K3S : asked;
    boolean named = !config.getString("node-name").isEmpty();
    // The name of the machine's k3s is not that of the nodes which attach to it.
    String nodeName =
        named && mode == asked ? name(config, "node-name") : mode == Mode.K3S ? node : "";
    String cluster = name(config, "cluster-name");
    if (cluster.length() > MAX_CLUSTER_CHARS) {
      throw wrong("cluster-name", cluster, "at most %d characters".formatted(MAX_CLUSTER_CHARS));
    }
    int port = config.getInt("api-port");
    if (port < 1 || port > 65_535) {
      throw wrong("api-port", port, "a port from 1 to 65535");
    }
    return new KubernetesSettings(
        mode,
        nodeName,
        file(config, "kubeconfig"),
        new K3s(
            cluster,
            config.getString("program"),
            file(config, "data-dir").orElse(nodeDirectory.resolve("k3s/data")),
            port,
            options(config, "options"),
            options(config, "server-options")));
  }

  private static Mode mode(String typed) {
    return switch (typed.strip().toLowerCase(Locale.ROOT)) {
      case "off" -> Mode.OFF;
      case "k3s" -> Mode.K3S;
      case "attach" -> Mode.ATTACH;
      default -> throw wrong("mode", typed, "off, k3s or attach");
    };
  }

  private static String name(Config config, String key) {
    String name = config.getString(key).toLowerCase(Locale.ROOT);
    if (!NAME.matcher(name).matches()) {
      throw wrong(key, name, "a DNS name of at most 253 letters, digits, '.' and '-'");
    }
    return name;
  }

  private static Optional<Path> file(Config config, String key) {
    String typed = config.getString(key);
    if (!typed.isEmpty() && !Path.of(typed).isAbsolute()) {
      throw wrong(key, typed, "an absolute path");
    }
    return Optional.of(typed).filter(text -> !text.isEmpty()).map(Path::of);
  }

  private static Map<String, Object> options(Config config, String key) {
    Map<String, Object> options = new TreeMap<>(config.getObject(key).unwrapped());
    options.values().removeIf(value -> value == null);
    options.forEach(
        (flag, value) -> {
          if (MANAGED.contains(flag)) {
            throw new IllegalArgumentException(
                "%s.%s has '%s', which the node manages; remove it".formatted(PATH, key, flag));
          }
          List<?> values = value instanceof List<?> list ? list : List.of(value);
          if (!OPTION.matcher(flag).matches() || values.stream().anyMatch(Map.class::isInstance)) {
            throw new IllegalArgumentException(
                "%s.%s has '%s'; write a flag of k3s without dashes in front, with a value or a list"
                    .formatted(PATH, key, flag));
          }
        });
    return Collections.unmodifiableMap(options);
  }

  private static IllegalArgumentException wrong(String key, Object value, String expected) {
    return new IllegalArgumentException(
        "%s.%s is '%s', it must be %s".formatted(PATH, key, value, expected));
  }
}
