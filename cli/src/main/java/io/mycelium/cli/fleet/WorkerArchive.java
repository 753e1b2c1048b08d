package io.mycelium.cli.fleet;

import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;

/** The installation from a worker's archive, which lacks the jars of a member. */
final class WorkerArchive {
  /** The launcher of a worker's archive sets this property to the name of the full one. */
  private static final String FULL_ARCHIVE = "mycelium.full-archive";

  private WorkerArchive() {}

  /** Whether this program runs from a worker's archive. */
  static boolean isThis() {
    return System.getProperty(FULL_ARCHIVE) != null;
  }

  /** Refuses to run a member in this directory, unless the installation is a full one. */
  static void refuseMember(Path data) {
    if (isThis()) {
      throw new RefusedException(
          "%s holds no worker, and a worker's archive runs nothing else; add one with 'mycelium join URL --token-file FILE' in an empty directory, or install %s for a member"
              .formatted(data, System.getProperty(FULL_ARCHIVE)));
    }
  }
}
