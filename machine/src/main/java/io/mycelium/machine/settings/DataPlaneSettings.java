package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.source.ByteBudget;
import io.mycelium.distribution.trust.NamePattern;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings for serving bundles to other nodes, read from {@code mycelium.data-plane}.
 *
 * @param protection the protection of connections; the same on all nodes of a fleet
 * @param compression whether content is compressed on its way; the same on all nodes of a fleet
 * @param maxBytesPerSecond the most that it sends to all others together; 0 for no limit
 * @param entitled the nodes that may have restricted bundles, by the name of the component
 * @param fromZones the budget of this zone's nodes for fetching from another zone, by that zone's
 *     name
 */
public record DataPlaneSettings(
    Protection protection,
    boolean compression,
    long maxBytesPerSecond,
    Map<NamePattern, Entitled> entitled,
    Map<String, ByteBudget.Limit> fromZones) {
  private static final String PATH = "mycelium.data-plane";

  /** The protection of the data plane's connections. */
  public enum Protection {
    /** Plain TCP, opened by a ticket that is good once. */
    TICKET,
    /** TLS 1.3 with the certificates of both nodes, and the ticket. */
    TLS
  }

  /** Nodes, and zones with all their nodes. */
  public record Entitled(List<NodeId> nodes, List<String> zones) {
    public Entitled {
      nodes = List.copyOf(nodes);
      zones = List.copyOf(zones);
    }
  }

  public DataPlaneSettings {
    entitled = Map.copyOf(entitled);
    fromZones = Map.copyOf(fromZones);
  }

  static DataPlaneSettings from(Config config) {
    return new DataPlaneSettings(
        protection(config.getString(PATH + ".transport")),
        compression(config.getString(PATH + ".compression")),
        config.getBytes(PATH + ".max-bytes-per-second"),
        entitled(config.getConfig(PATH + ".entitled")),
        fromZones(config.getConfig(PATH + ".from-zones")));
  }

  private static Map<String, ByteBudget.Limit> fromZones(Config all) {
    Map<String, ByteBudget.Limit> limits = new LinkedHashMap<>();
    for (String zone : all.root().keySet()) {
      try {
        limits.put(zone, SourceList.budget(all.getConfig(ConfigUtil.joinPath(zone))));
      } catch (ConfigException | IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "mycelium.data-plane.from-zones.%s is not like { max-bytes = 10 GiB, every = 1 d }: %s"
                .formatted(zone, e.getMessage()),
            e);
      }
    }
    return limits;
  }

  private static Protection protection(String text) {
    return switch (text) {
      case "ticket" -> Protection.TICKET;
      case "tls" -> Protection.TLS;
      default ->
          throw new IllegalArgumentException(
              "mycelium.data-plane.transport is '%s', it must be 'ticket' or 'tls'"
                  .formatted(text));
    };
  }

  private static boolean compression(String text) {
    return switch (text) {
      case "none" -> false;
      case "zstd" -> true;
      default ->
          throw new IllegalArgumentException(
              "mycelium.data-plane.compression is '%s', it must be 'none' or 'zstd'"
                  .formatted(text));
    };
  }

  private static Map<NamePattern, Entitled> entitled(Config all) {
    Map<NamePattern, Entitled> entitled = new LinkedHashMap<>();
    for (String name : all.root().keySet()) {
      try {
        Config one = all.getConfig(ConfigUtil.joinPath(name));
        entitled.put(
            new NamePattern(name),
            new Entitled(
                one.getStringList("nodes").stream().map(NodeId::new).toList(),
                one.getStringList("zones")));
      } catch (ConfigException | IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "mycelium.data-plane.entitled.%s is not like { nodes = [], zones = [cellar] }, a name with dots or '*' in quotes: %s"
                .formatted(name, e.getMessage()),
            e);
      }
    }
    return entitled;
  }
}
