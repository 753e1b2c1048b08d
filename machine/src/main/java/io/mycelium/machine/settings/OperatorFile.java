package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.machine.identity.FleetDirectory;
import java.nio.file.Path;

/** The fleet's {@code mycelium.conf}, for commands that need settings without starting a node. */
public final class OperatorFile {
  private static final String ASIDE = "settings-of-the-file";

  private OperatorFile() {}

  /** The settings of the file over the defaults; refuses one that does not exist. */
  public static Config read(Path file) {
    Config set = parse(file);
    Config all = set.withFallback(ConfigFactory.load()).resolve();
    KnownSettings.require(resolved(set, all));
    return all;
  }

  /** This machine's settings, resolved and without the defaults. */
  public static Config readSet(Path file) {
    return resolved(parse(file), read(file));
  }

  /**
   * The settings of {@code set} alone, with the substitutions taken from {@code all}. {@link
   * Config#resolveWith} throws for a key that has a value and then an optional substitution.
   */
  static Config resolved(Config set, Config all) {
    return set.atKey(ASIDE).withFallback(all).resolve().getConfig(ASIDE);
  }

  /** The file, unresolved, over the settings that the machine received when it joined. */
  static Config parse(Path file) {
    // Resolved first, since a substitution could otherwise become an offer after their removal.
    Config received =
        SettingsFile.parse(file.resolveSibling(FleetDirectory.FLEET_SETTINGS)).resolve();
    return SettingsFile.parse(file).withFallback(HostOfferSettings.without(received));
  }
}
