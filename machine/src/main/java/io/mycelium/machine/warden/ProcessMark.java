package io.mycelium.machine.warden;

import io.mycelium.distribution.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Identifies a process by its id and its start, which tells it from a later process with the same
 * id. The start does not come from the wall clock where the system has something better, since
 * setting the clock or suspending the machine would change every process's mark.
 *
 * @param pid its id, 0 for none
 * @param start names the start of the system and the moment in it; empty if the system does not say
 */
public record ProcessMark(long pid, String start) {
  /** No process. */
  public static final ProcessMark NONE = new ProcessMark(0, "");

  private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");
  private static final long POLL_MS = 50;

  // Fields of proc_pid_stat(5), counted after the name.
  private static final int STATE = 0;
  private static final int THREADS = 17;
  private static final int START = 19;

  /** The mark of a process. */
  public static ProcessMark of(ProcessHandle handle) {
    return new ProcessMark(handle.pid(), startOf(handle));
  }

  private static String startOf(ProcessHandle handle) {
    try {
      return Files.readString(BOOT).strip() + "/" + stat(handle.pid())[START];
    } catch (IOException e) {
      // No such system, or the process has ended just now.
      return handle.info().startInstant().map(Instant::toString).orElse("");
    }
  }

  /** The mark of this process. */
  public static ProcessMark current() {
    return of(ProcessHandle.current());
  }

  /** Whether both are marks of one process. */
  boolean isSame(ProcessMark other) {
    return pid == other.pid && !start.isEmpty() && start.equals(other.start);
  }

  /** The process, if it still runs. */
  public Optional<ProcessHandle> running() {
    if (pid == 0) {
      return Optional.empty();
    }
    return ProcessHandle.of(pid)
        .filter(handle -> isSame(of(handle)))
        .filter(handle -> handle.isAlive() && !hasEnded(pid));
  }

  // A zombie has ended, although Java calls it alive. While its other threads are still ending, it
  // has not released its files and ports yet.
  private static boolean hasEnded(long pid) {
    try {
      String[] fields = stat(pid);
      return (fields[STATE].equals("Z") || fields[STATE].equals("X"))
          && fields[THREADS].equals("1");
    } catch (IOException e) {
      // No such system, or the process has ended just now, which the next look will see.
      return false;
    }
  }

  private static String[] stat(long pid) throws IOException {
    String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
    return stat.substring(stat.lastIndexOf(')') + 2).strip().split(" ", -1);
  }

  /** Waits for its end; false if it still runs after the time. */
  public boolean awaitEnd(Duration limit) {
    Deadline end = Deadline.after(limit);
    Optional<ProcessHandle> handle = running();
    while (handle.isPresent()) {
      if (end.isOver()) {
        return false;
      }
      handle.get().onExit().completeOnTimeout(handle.get(), POLL_MS, TimeUnit.MILLISECONDS).join();
      handle = running();
    }
    return true;
  }
}
