package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.mycelium.cluster.ClusterProfile;
import io.mycelium.cluster.NeighbouringVersions;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The settings that make a process a member of its fleet.
 *
 * @param name the node's name for operators, for example {@code node-2}
 * @param identity the node's key and certificate
 * @param address where it listens
 * @param journalConnection the file by which the warden says where the journal is
 * @param operator the operator's file, with the keys of {@code reference.conf}
 */
public record MemberSettings(
    String name,
    NodeIdentity identity,
    NodeAddress address,
    Path journalConnection,
    Path operator) {
  private static final String OF_ONE_NODE = "mycelium.nodes.";

  /**
   * The whole configuration of the actor system. The operator's settings for this node alone, under
   * {@code mycelium.nodes.NAME}, override those for all nodes.
   */
  public Config config() {
    Map<String, Object> own =
        Map.of(
            NeighbouringVersions.KEY,
            ProgramVersion.CURRENT.toString(),
            "mycelium.journal.connection-file",
            journalConnection.toString(),
            "pekko.persistence.journal.plugin",
            "mycelium.persistence.journal",
            "pekko.persistence.snapshot-store.plugin",
            "mycelium.persistence.snapshot-store");
    Config set = OperatorFile.parse(operator);
    Config defaults = advertised().withFallback(memory(set)).withFallback(ConfigFactory.load());
    KnownSettings.require(OperatorFile.resolved(set, set.withFallback(defaults).resolve()));
    return ConfigFactory.parseMap(own)
        .withFallback(listening())
        .withFallback(
            forNode(
                name,
                set.withFallback(advertised().withOnlyPath("pekko"))
                    .withFallback(
                        profile(set.withFallback(defaults).resolve())
                            .member(
                                NodeAddress.bracketed(address.ip()),
                                address.clusterPort(),
                                identity.nodeId()))
                    .withFallback(defaults)
                    .resolve()));
  }

  private Config memory(Config set) {
    int nodes =
        FleetDirectory.open(operator.resolveSibling(""))
            .map(fleet -> fleet.nodeNames().size())
            .orElse(1);
    Config resolved =
        OperatorFile.resolved(
            set, set.withFallback(advertised()).withFallback(ConfigFactory.load()).resolve());
    return MemoryDefaults.ofProcess(nodes, forNode(name, resolved));
  }

  /** The defaults that differ for a node with an advertised address. */
  private Config advertised() {
    return address.isAdvertised()
        ? ConfigFactory.parseResources("mycelium-cluster-machines.conf")
            .withFallback(ConfigFactory.parseString("mycelium.profile = lan"))
        : ConfigFactory.empty();
  }

  /** The settings that the command line has stored for this machine. */
  private Config listening() {
    Map<String, Object> values = new HashMap<>();
    if (address.isAdvertised()) {
      values.put("mycelium.api.host", address.host());
      values.put("mycelium.api.bind", address.bind());
      values.put("mycelium.api.port", address.apiPort());
      values.put("pekko.remote.artery.bind.hostname", NodeAddress.bracketed(address.bind()));
      Machine.of(operator.resolveSibling(""))
          .map(Machine::zone)
          .filter(zone -> !zone.isEmpty())
          .ifPresent(zone -> values.put("mycelium.zone", zone));
    }
    return ConfigFactory.parseMap(values);
  }

  /** The cluster profile, which is the same for the whole fleet. */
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
