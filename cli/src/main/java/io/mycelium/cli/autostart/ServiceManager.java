package io.mycelium.cli.autostart;

import io.mycelium.machine.identity.DirectoryOwner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The systemd of the system, for root, or that of another user.
 *
 * @param folder where it looks for units first
 * @param packages where it looks for the units of packages
 * @param needrestart the settings of needrestart, which restarts units after a library's update
 */
record ServiceManager(String user, Path folder, Path packages, Path needrestart) {
  private static final Path NEEDRESTART = Path.of("/etc/needrestart");

  static final ServiceManager SYSTEM =
      new ServiceManager(
          DirectoryOwner.ROOT,
          Path.of("/etc/systemd/system"),
          Path.of("/usr/lib/systemd/system"),
          NEEDRESTART);

  /** The manager of a user. At boot it knows no {@code XDG_CONFIG_HOME}. */
  static ServiceManager of(String user, Path home) {
    return user.equals(DirectoryOwner.ROOT)
        ? SYSTEM
        : new ServiceManager(
            user,
            home.resolve(".config/systemd/user"),
            Path.of("/usr/lib/systemd/user"),
            NEEDRESTART);
  }

  boolean isSystem() {
    return user.equals(DirectoryOwner.ROOT);
  }

  /** The command that addresses this manager. */
  String systemctl() {
    return isSystem() ? "systemctl" : "systemctl --user";
  }

  Path unitOf(Path data) {
    return folder.resolve(SystemdUnit.nameOf(data) + ".service");
  }

  Path packagedUnitOf(Path data) {
    return packages.resolve(SystemdUnit.nameOf(data) + ".service");
  }

  /** The file that systemd reads, or else {@link #unitOf}. */
  Path unitInUse(Path data) {
    return Files.notExists(unitOf(data)) && Files.exists(packagedUnitOf(data))
        ? packagedUnitOf(data)
        : unitOf(data);
  }

  /** The file that keeps needrestart from restarting the unit; it restarts no user's units. */
  Optional<Path> exemptionOf(Path data) {
    return isSystem() && Files.isDirectory(needrestart)
        ? Optional.of(needrestart.resolve("conf.d", SystemdUnit.nameOf(data) + ".service.conf"))
        : Optional.empty();
  }

  Path variablesOf(Path data) {
    return folder.resolve(SystemdUnit.nameOf(data) + ".env");
  }
}
