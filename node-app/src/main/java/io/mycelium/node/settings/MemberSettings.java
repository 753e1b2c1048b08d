package io.mycelium.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.mycelium.cluster.ClusterProfile;
import io.mycelium.cluster.NodeIdentity;
import java.nio.file.Path;
import java.util.Map;

/**
 * What makes a process a member of its fleet.
 *
 * @param name how the operator calls it, for example {@code node-2}
 * @param identity who it is
 * @param arteryPort the port for other members; 0 lets the system choose
 * @param journalConnection the file by which the warden says where the journal is
 * @param operator the file in which an operator may set what {@code reference.conf} lists
 */
public record MemberSettings(
    String name, NodeIdentity identity, int arteryPort, Path journalConnection, Path operator) {
  private static final String OF_ONE_NODE = "mycelium.nodes.";

  /**
   * The whole configuration of the actor system. What the operator set for this node alone, under
   * {@code mycelium.nodes.NAME}, stands above what holds for all.
   */
  public Config config() {
    Map<String, Object> own =
        Map.of(
            "mycelium.journal.connection-file", journalConnection.toString(),
            "pekko.persistence.journal.plugin", "mycelium.persistence.journal",
            "pekko.persistence.snapshot-store.plugin", "mycelium.persistence.snapshot-store");
    Config set = SettingsFile.parse(operator);
    Config defaults = ConfigFactory.load();
    KnownSettings.require(set.resolveWith(set.withFallback(defaults).resolve()));
    return ConfigFactory.parseMap(own)
        .withFallback(
            forNode(
                name,
                set.withFallback(
                        profile(set.withFallback(defaults).resolve())
                            .member(identity.host(), arteryPort, identity.nodeId()))
                    .withFallback(defaults)
                    .resolve()));
  }

  /** One for the whole fleet. */
  private static ClusterProfile profile(Config all) {
    try {
      return ClusterProfile.parse(all.getString("mycelium.profile"));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("mycelium.profile: " + e.getMessage(), e);
    }
  }

  /** A resolved configuration as it holds for one node. */
  static Config forNode(String name, Config all) {
    String path = OF_ONE_NODE + ConfigUtil.quoteString(name);
    return all.hasPath(path) ? all.getConfig(path).atPath("mycelium").withFallback(all) : all;
  }
}
