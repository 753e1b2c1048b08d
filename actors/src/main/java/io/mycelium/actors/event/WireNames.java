package io.mycelium.actors.event;

import com.typesafe.config.Config;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The names of messages between nodes: the name of a protocol from the configuration, then a slash
 * and the simple name of the record if the protocol is a sealed interface. No package or outer
 * class is part of a name, so classes can move between two builds that run in one fleet.
 */
final class WireNames {
  private static final String PROTOCOLS = "pekko.serialization.mycelium-wire.protocols";

  private final Map<String, Class<?>> types = new HashMap<>();
  private final Map<Class<?>, String> names = new HashMap<>();

  private WireNames() {}

  /** Names the messages of all configured protocols. */
  static WireNames from(Config config) {
    WireNames all = new WireNames();
    Config protocols = config.getConfig(PROTOCOLS);
    for (String protocol : protocols.root().keySet()) {
      Class<?> root = load(protocols.getString(protocol));
      for (Class<?> type : SealedTypes.leavesOf(root)) {
        all.add(root.isSealed() ? protocol + "/" + type.getSimpleName() : protocol, type);
      }
    }
    return all;
  }

  private static Class<?> load(String name) {
    try {
      return Class.forName(name, false, WireNames.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(
          "%s names the missing class %s".formatted(PROTOCOLS, name), e);
    }
  }

  private void add(String name, Class<?> type) {
    if (types.put(name, type) != null || names.put(type, name) != null) {
      throw new IllegalStateException(
          "message %s (%s) is not unique".formatted(name, type.getName()));
    }
  }

  /** The name of a message type. */
  String of(Class<?> type) {
    String name = names.get(type);
    if (name == null) {
      throw new IllegalArgumentException(
          "%s has no serialization name; add its protocol to %s"
              .formatted(type.getName(), PROTOCOLS));
    }
    return name;
  }

  /** The message type of a name; empty if this build does not know it. */
  Optional<Class<?>> type(String name) {
    return Optional.ofNullable(types.get(name));
  }

  /** All names. */
  SortedSet<String> all() {
    return new TreeSet<>(types.keySet());
  }
}
