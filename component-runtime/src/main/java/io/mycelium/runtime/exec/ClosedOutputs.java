package io.mycelium.runtime.exec;

import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.runtime.TaskInvocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Tells whether the end of a sandbox leaves no process that can write its outputs.
 *
 * <p>A program can pass an open file to a process outside through a Unix socket. That takes the
 * machine's network, one of its folders or devices, or the state folder, which the attempts of a
 * component share. So the state folder must have been empty all along, as its change time shows.
 */
final class ClosedOutputs {
  private ClosedOutputs() {}

  /** Call it before the program starts, and ask the result once all its processes have ended. */
  static BooleanSupplier watch(ProgramSlot.Parts slot, TaskInvocation attempt, Path state) {
    SandboxSpec spec = slot.program().sandbox();
    boolean isConfined =
        slot.sandbox() != null
            && !slot.program().network()
            && attempt.port() == 0
            && !attempt.resumes()
            && spec.folders().isEmpty()
            && spec.devices().isEmpty();
    return isConfined ? staysEmpty(state) : () -> false;
  }

  static BooleanSupplier staysEmpty(Path folder) {
    Optional<Object> before = changed(folder);
    return () -> before.isPresent() && isEmpty(folder) && changed(folder).equals(before);
  }

  /** Unlike the modification time, no program can set it. */
  private static Optional<Object> changed(Path folder) {
    try {
      return Optional.of(Files.getAttribute(folder, "unix:ctime", LinkOption.NOFOLLOW_LINKS));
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
