package io.mycelium.testbed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Kills the fleets of tests that have died. A killed test can't clean up, so the next one that
 * starts in the same folder does. The fleets' files are kept for diagnosis.
 */
final class Orphans {
  private static final String OWNER = "owner";

  /** The start of a process in proc_pid_stat(5), counted behind the name. */
  private static final int START = 19;

  private Orphans() {}

  /** Records that this process owns the fleet in this folder. */
  static void own(Path work) throws IOException {
    ProcessHandle self = ProcessHandle.current();
    Files.writeString(work.resolve(OWNER), mark(self));
  }

  /** Ends all processes of fleets in this folder whose owner does not run any more. */
  static void end(Path folder) {
    try (Stream<Path> fleets = Files.list(folder)) {
      fleets
          .filter(work -> Files.isDirectory(work) && isOrphaned(work))
          .flatMap(work -> Processes.of(work).stream())
          .forEach(ProcessHandle::destroyForcibly);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isOrphaned(Path work) {
    try {
      String owner = Files.readString(work.resolve(OWNER));
      long pid = Long.parseLong(owner.substring(0, owner.indexOf(' ')));
      return ProcessHandle.of(pid)
          .filter(ProcessHandle::isAlive)
          .filter(process -> mark(process).equals(owner))
          .isEmpty();
    } catch (NoSuchFileException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // Process ids are reused, but not together with the start time. Linux counts that from boot, so
  // setting the clock does not make a fleet look orphaned.
  private static String mark(ProcessHandle process) {
    String start;
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
      start = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[START];
    } catch (IOException e) {
      // No such system, or the process has ended just now.
      start = process.info().startInstant().map(Object::toString).orElse("");
    }
    return process.pid() + " " + start;
  }
}
