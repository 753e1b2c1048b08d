package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import io.mycelium.api.ComponentId;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.runtime.exec.HostOffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** The folders and devices that a machine offers to programs. Only its own file can name them. */
public final class HostOfferSettings {
  private static final String FORM =
      "write it like { path = \"/srv/data\", components = [NAME] }, for a folder also with writable = true or same-path = true, and for a device with other-paths = [...], libraries = [...] or exclusive = true";

  private HostOfferSettings() {}

  static List<HostOffer> from(Config config) {
    List<HostOffer> offers = new ArrayList<>();
    for (HostOffer.Kind kind : HostOffer.Kind.values()) {
      String path = "mycelium.programs." + kind.key();
      for (String name : new TreeSet<>(config.getObject(path).keySet())) {
        try {
          offers.add(
              offer(kind, name, config.getConfig(path + "." + ConfigUtil.quoteString(name))));
        } catch (IllegalArgumentException | ConfigException | VerificationException e) {
          throw new IllegalArgumentException(
              "%s.%s: %s; %s".formatted(path, name, e.getMessage(), FORM), e);
        }
      }
    }
    return offers;
  }

  private static HostOffer offer(HostOffer.Kind kind, String name, Config offer) {
    for (String key : offer.root().keySet()) {
      if (!key.matches(
          kind == HostOffer.Kind.FOLDERS
              ? "path|components|writable|same-path"
              : "path|components|other-paths|libraries|exclusive")) {
        throw new IllegalArgumentException("'%s' is unknown".formatted(key));
      }
    }
    return new HostOffer(
        kind,
        name,
        Path.of(offer.getString("path")),
        flag(offer, "writable"),
        offer.getStringList("components").stream().map(ComponentId::new).toList(),
        new HostOffer.Driver(paths(offer, "other-paths"), paths(offer, "libraries")),
        flag(offer, "exclusive"),
        flag(offer, "same-path"));
  }

  private static boolean flag(Config offer, String key) {
    return offer.hasPath(key) && offer.getBoolean(key);
  }

  private static List<Path> paths(Config offer, String key) {
    return offer.hasPath(key)
        ? offer.getStringList(key).stream().map(Path::of).toList()
        : List.of();
  }

  /** Resolved settings that pass between machines, without the offers for any node. */
  public static Config without(Config config) {
    List<String> scopes = new ArrayList<>(List.of("mycelium"));
    if (config.root().get("mycelium") instanceof ConfigObject own
        && own.get("nodes") instanceof ConfigObject nodes) {
      nodes.keySet().forEach(node -> scopes.add(ConfigUtil.joinPath("mycelium", "nodes", node)));
    }
    Config rest = config;
    for (String scope : scopes) {
      for (HostOffer.Kind kind : HostOffer.Kind.values()) {
        rest = rest.withoutPath(scope + ".programs." + kind.key());
      }
    }
    return rest;
  }
}
