package io.mycelium.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;

/** The fleet's {@code mycelium.conf}, for commands that need settings without starting a node. */
public final class OperatorFile {
  private OperatorFile() {}

  /** The settings of the file over the defaults; refuses one that does not exist. */
  public static Config read(Path file) {
    Config set = ConfigFactory.parseFile(file.toFile());
    Config all = set.withFallback(ConfigFactory.load()).resolve();
    KnownSettings.require(set.resolveWith(all));
    return all;
  }
}
