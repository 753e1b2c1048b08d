package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import io.mycelium.actors.capability.Capability;
import java.util.List;

/** The capabilities that an operator declares for a node. */
public final class DeclaredCapabilities {
  private static final String KEY = "mycelium.capabilities";

  private DeclaredCapabilities() {}

  /** Reads their names; refuses a malformed one. */
  public static List<String> from(Config config) {
    try {
      return Capability.names(config.getStringList(KEY));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(KEY + ": " + e.getMessage(), e);
    }
  }
}
