package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import io.mycelium.distribution.source.ByteBudget;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.access.Addresses;
import io.mycelium.distribution.source.access.ProxySettings;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads the trusted sources of a node: each is an address, or an address with options. */
final class SourceList {
  private static final String URL = "url";
  private static final String CA = "ca";
  private static final String LOGIN = "login";
  private static final String HOSTS = "hosts";
  private static final String BUDGET = "budget";
  private static final String SERVER = "server";
  private static final String PROXY = "proxy";
  private static final String PROXY_LOGIN = "proxy-login";
  private static final Set<String> KEYS =
      Set.of(URL, CA, LOGIN, SERVER, HOSTS, PROXY, PROXY_LOGIN, BUDGET);

  private SourceList() {}

  /** The addresses under a key. */
  static List<SourceSettings> of(Config config, String key) {
    ConfigList sources = config.getList(key);
    try {
      return sources.stream().map(SourceList::source).toList();
    } catch (ConfigException | IllegalArgumentException e) {
      throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
    }
  }

  private static SourceSettings source(ConfigValue value) {
    if (!(value instanceof ConfigObject object)) {
      return SourceSettings.of(Addresses.parse(String.valueOf(value.unwrapped())));
    }
    Set<String> unknown = new TreeSet<>(object.keySet());
    unknown.removeAll(KEYS);
    if (!unknown.isEmpty() || !object.containsKey(URL)) {
      throw new IllegalArgumentException(
          "a source has %s and no %s; 'url' is needed"
              .formatted(new TreeSet<>(KEYS), unknown.isEmpty() ? "other key" : unknown));
    }
    Config source = object.toConfig();
    return new SourceSettings(
        Addresses.parse(source.getString(URL)),
        file(source, CA),
        file(source, LOGIN),
        source.hasPath(HOSTS) ? new HashSet<>(source.getStringList(HOSTS)) : Set.of(),
        source.hasPath(BUDGET) ? Optional.of(budget(source.getConfig(BUDGET))) : Optional.empty(),
        text(source, SERVER),
        new ProxySettings(text(source, PROXY), file(source, PROXY_LOGIN)));
  }

  /** Reads {@code { max-bytes = 1 GiB, every = 1 d }}. */
  static ByteBudget.Limit budget(Config budget) {
    return new ByteBudget.Limit(budget.getBytes("max-bytes"), budget.getDuration("every"));
  }

  private static Optional<Path> file(Config source, String key) {
    return text(source, key).map(Path::of);
  }

  private static Optional<String> text(Config source, String key) {
    return source.hasPath(key) ? Optional.of(source.getString(key)) : Optional.empty();
  }
}
