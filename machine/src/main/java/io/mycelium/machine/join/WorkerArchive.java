package io.mycelium.machine.join;

import io.mycelium.fleet.operator.WardenException;
import java.nio.file.Path;

/** The installation from a worker's archive, which lacks the jars of a member. */
public final class WorkerArchive {
  /** The launcher of a worker's archive sets this property to the name of the full one. */
  private static final String FULL_ARCHIVE = "mycelium.full-archive";

  private WorkerArchive() {}

  /** Whether this program runs from a worker's archive. */
  public static boolean isThis() {
    return System.getProperty(FULL_ARCHIVE) != null;
  }

  /** Refuses to run a member in this directory, unless the installation is a full one. */
  public static void refuseMember(Path data) {
    refuse(
        "%s holds no worker, which 'mycelium join URL --token-file FILE' adds to an empty directory"
            .formatted(data));
  }

  /** Refuses an action that needs a member, unless the installation is a full one. */
  static void refuse(String situation) {
    if (isThis()) {
      throw new WardenException(
          "%s; a worker's archive runs no member, so for one install %s"
              .formatted(situation, System.getProperty(FULL_ARCHIVE)));
    }
  }
}
