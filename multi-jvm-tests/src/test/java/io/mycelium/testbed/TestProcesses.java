package io.mycelium.testbed;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Lets the tests of other packages find and signal processes. */
public final class TestProcesses {

  private TestProcesses() {}

  public static void endOrphans(Path folder) {
    Orphans.end(folder);
  }

  public static void ownFolder(Path work) throws IOException {
    Orphans.own(work);
  }

  public static FleetException interrupted(InterruptedException e) {
    return Processes.interrupted(e);
  }

  public static List<ProcessHandle> of(Path directory) {
    return Processes.of(directory);
  }

  public static void kill(long pid, Duration limit) {
    Processes.kill(pid, limit);
  }

  public static void signal(String signal, long pid) {
    Processes.signal(signal, pid);
  }

  public static Runnable freezeGroup(Supplier<List<ProcessHandle>> group) {
    return Signals.freeze(group);
  }

  public static void killGroup(Supplier<List<ProcessHandle>> group) {
    Signals.kill(group);
  }
}
