package io.mycelium.cli.exec;

import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts between local paths and the names of a command's files in the fleet. Does no I/O. */
record Places(Path workdir) {
  private static final Pattern NAME = Pattern.compile("(?s)(work|root)(\\+x)?/(.+)");

  private static final Pattern OF_THE_SANDBOX =
      Pattern.compile("(?s)(/(usr|s?bin|lib(32|64|x32)?|etc|proc|sys|dev|mycelium|opt/env))(/.*)?");

  Places {
    requireFree(workdir, "the working directory");
  }

  /** The absolute form of a path that the sandbox has room for. */
  Path resolve(String path, String role) {
    if (path.isEmpty()) {
      throw new RefusedException(role + " is empty; name a file or a folder");
    }
    return requireFree(below(workdir, path, role).normalize(), role);
  }

  private static Path below(Path folder, String path, String role) {
    try {
      return folder.resolve(path);
    } catch (InvalidPathException e) {
      throw new RefusedException(
          "%s %s is no path on this machine: %s".formatted(role, path, e.getReason()), e);
    }
  }

  static boolean isOfTheSandbox(Path path) {
    return OF_THE_SANDBOX.matcher(path.normalize().toString()).matches();
  }

  private static Path requireFree(Path path, String role) {
    if (path.toString().chars().anyMatch(each -> Character.isISOControl(each) || each == '\\')) {
      throw new RefusedException(
          "%s %s has a backslash or a control character; rename it".formatted(role, path));
    }
    Matcher reserved = OF_THE_SANDBOX.matcher(path.toString());
    if (reserved.matches()) {
      throw new RefusedException(
          "%s %s would hide the sandbox's own %s; use a copy in another folder"
              .formatted(role, path, reserved.group(1)));
    }
    return path;
  }

  /** Relative if the path is below the working directory, and otherwise absolute. */
  String text(Path path) {
    return isInside(path) ? workdir.relativize(path).toString() : path.toString();
  }

  private boolean isInside(Path path) {
    return path.startsWith(workdir) && !path.equals(workdir);
  }

  String name(Path file, boolean isExecutable) {
    String mode = isExecutable ? "+x" : "";
    return isInside(file) ? "work" + mode + "/" + text(file) : "root" + mode + file;
  }

  /** The path that a name stands for; empty for other names, and for one with a dot as a part. */
  Optional<Path> path(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches() || ("/" + parts.group(3) + "/").matches("(?s).*/\\.{0,2}/.*")) {
      return Optional.empty();
    }
    return Optional.of(
        below(parts.group(1).equals("work") ? workdir : Path.of("/"), parts.group(3), "the file"));
  }

  static boolean isExecutable(String name) {
    return name.startsWith("work+x/") || name.startsWith("root+x/");
  }
}
