package io.mycelium.runtime.exec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Tells whether a state folder has been empty throughout an attempt, as its change time shows. */
final class StateWatch {
  private StateWatch() {}

  /** Call it before the program starts, and ask the result once all its processes have ended. */
  static BooleanSupplier staysEmpty(Path folder) {
    Optional<FileTime> before = changed(folder);
    boolean beginsEmpty = before.isPresent() && isEmpty(folder);
    return () -> beginsEmpty && isEmpty(folder) && changed(folder).equals(before);
  }

  /** The same for a program that an earlier JVM has started at this time. */
  static BooleanSupplier staysEmptySince(Path folder, FileTime start) {
    return () ->
        isEmpty(folder) && changed(folder).filter(at -> at.compareTo(start) <= 0).isPresent();
  }

  /** Unlike the modification time, no program can set it. */
  private static Optional<FileTime> changed(Path folder) {
    try {
      return Optional.of(
          (FileTime) Files.getAttribute(folder, "unix:ctime", LinkOption.NOFOLLOW_LINKS));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static boolean isEmpty(Path folder) {
    try (var entries = Files.newDirectoryStream(folder)) {
      return !entries.iterator().hasNext();
    } catch (IOException _) {
      return false;
    }
  }
}
