package io.mycelium.cli.autostart;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.runtime.confinement.DirectoryTag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Installs and removes the unit of a fleet directory. Neither starts nor stops a node. */
record Autostart(ServiceManager manager, SystemPrograms programs) {
  private static final Path LINGERING = Path.of("/var/lib/systemd/linger");
  private static final Pattern HOME_LABEL = Pattern.compile(":(\\w+_home|home_bin|user_tmp)_t\\b");

  /**
   * Writes and enables a unit, and returns the names of its variables.
   *
   * @param variables added in this order to those of an earlier call
   */
  List<String> enable(SystemdUnit unit, List<Map<String, String>> variables) {
    requireSystemd();
    requireRunnable(unit);
    requireAllowedBySeLinux(unit.launcher());
    if (unit.owner().equals(DirectoryOwner.ROOT)) {
      requireOnlyRootChanges(unit.data());
      requireOnlyRootChanges(unit.launcher());
    }
    Path file = manager.unitOf(unit.data());
    Path secret = manager.variablesOf(unit.data());
    try {
      if (Files.exists(file) && !isWrittenHere(file)) {
        throw new RefusedException(
            "%s was not written by this command; keep using it, or move it away and try again"
                .formatted(file));
      }
      String text = Files.exists(secret) ? TextFile.read(secret) : "";
      for (Map<String, String> more : variables) {
        text = UnitVariables.merged(text, more);
      }
      Files.createDirectories(manager.folder());
      DurableFile.replace(secret, text.getBytes(UTF_8), DurableFile.OWNER_ONLY);
      store(unit, file);
      link("enable", file);
      // A user's manager that is not running reads the unit when it starts.
      var _ = programs.run(systemctl("daemon-reload"));
      return UnitVariables.namesIn(text).toList();
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  /** A copy of a package's unit would hide its later versions. */
  private void store(SystemdUnit unit, Path file) throws IOException {
    Path packaged = manager.packagedUnitOf(unit.data());
    if (Files.notExists(packaged) || !TextFile.read(packaged).strip().equals(unit.text().strip())) {
      writePublic(file, unit.text());
      Optional<Path> exemption = manager.exemptionOf(unit.data());
      if (exemption.isPresent()) {
        Files.createDirectories(exemption.get().resolveSibling(""));
        writePublic(exemption.get(), unit.exemption());
      }
    } else if (Files.exists(file)) {
      link("disable", file);
      deleteUnit(unit.data());
    }
  }

  private static void writePublic(Path file, String text) throws IOException {
    DurableFile.replace(file, text.getBytes(UTF_8));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
  }

  private void deleteUnit(Path data) throws IOException {
    Files.deleteIfExists(manager.unitOf(data));
    Optional<Path> exemption = manager.exemptionOf(data);
    if (exemption.isPresent()) {
      Files.deleteIfExists(exemption.get());
    }
  }

  /** Has a user's manager run from boot on, and not only during a login. */
  void linger() {
    if (manager.isSystem() || Files.exists(LINGERING.resolve(manager.user()))) {
      return;
    }
    SystemPrograms.Ended ended =
        programs.run(List.of("loginctl", "--no-ask-password", "enable-linger", manager.user()));
    if (ended.code() != 0) {
      throw new RefusedException(
          "the unit runs only while the user %1$s is logged in, because lingering can't be enabled (%2$s); run 'sudo loginctl enable-linger %1$s'"
              .formatted(manager.user(), ended.output()));
    }
  }

  /** Disables a directory's unit, and deletes it if this command wrote it; false if none. */
  boolean disable(Path data) {
    Path file = manager.unitInUse(data);
    if (Files.notExists(file)) {
      return false;
    }
    // Without a reload, so that a running unit keeps its settings until it stops.
    link("disable", file);
    try {
      if (isWrittenHere(file)) {
        Files.deleteIfExists(manager.variablesOf(data));
        deleteUnit(data);
      }
      return true;
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  private void requireSystemd() {
    SystemPrograms.Ended state = programs.run(List.of("systemctl", "is-system-running"));
    if (state.code() == SystemPrograms.MISSING || state.output().equals("offline")) {
      throw new RefusedException(
          "this machine does not run systemd, so nothing was changed; have its init system or container runtime run 'mycelium up --data DIR' as the directory's owner. 'mycelium autostart enable --print' shows the unit");
    }
  }

  private void requireRunnable(SystemdUnit unit) {
    List<String> test =
        List.of("runuser", "-u", unit.owner(), "--", "test", "-x", unit.launcher().toString());
    if (!unit.owner().equals(manager.user()) && programs.run(test).code() == 1) {
      throw new RefusedException(
          "the directory's owner %s has no account or can't run %s; install the program where that user can read it, such as /opt"
              .formatted(unit.owner(), unit.launcher()));
    }
  }

  /** The system's manager may neither follow a link nor run a file with a home folder's label. */
  private void requireAllowedBySeLinux(Path launcher) {
    if (!manager.isSystem() || !programs.run(List.of("getenforce")).output().equals("Enforcing")) {
      return;
    }
    for (Path file : List.of(launcher, DirectoryTag.real(launcher))) {
      String label = programs.run(List.of("stat", "--format=%C", "--", file.toString())).output();
      if (HOME_LABEL.matcher(label).find()) {
        throw new RefusedException(
            "SELinux would not let systemd run %s, which has the label %s; unpack the program in /opt, or move it there and run 'restorecon -R' on it. Or run this command without root, for a user's unit"
                .formatted(file, label));
      }
    }
  }

  private static void requireOnlyRootChanges(Path path) {
    Optional<Path> open = RootPaths.changeableByOthers(path);
    if (open.isPresent()) {
      throw new RefusedException(
          "the unit would run as root with %s, but another user can change %s; keep the program and the directory where only root can write, such as /opt and /var/lib, or hand the stopped fleet to another user with 'chown -R'"
              .formatted(path, open.get()));
    }
  }

  private static boolean isWrittenHere(Path unit) throws IOException {
    return TextFile.read(unit).startsWith(SystemdUnit.HEADER);
  }

  /** Offline, systemctl changes the links itself: a user's manager may not run, as under su. */
  private void link(String verb, Path unit) {
    List<String> command =
        new ArrayList<>(List.of("env", "-u", "XDG_CONFIG_HOME", "SYSTEMD_OFFLINE=1"));
    command.addAll(systemctl(verb, unit.getFileName().toString()));
    SystemPrograms.Ended ended = programs.run(command);
    if (ended.code() != 0) {
      throw new RefusedException(
          "'%s %s %s' has failed (%s); correct that and try again"
              .formatted(manager.systemctl(), verb, unit.getFileName(), ended.output()));
    }
  }

  private List<String> systemctl(String... arguments) {
    List<String> command = new ArrayList<>(List.of(manager.systemctl().split(" ")));
    command.addAll(List.of(arguments));
    return command;
  }

  private RefusedException unwritable(IOException e) {
    return new RefusedException(
        "%s can't be written (%s); check its disk and its permissions"
            .formatted(manager.folder(), RefusedException.reason(e)),
        e);
  }
}
