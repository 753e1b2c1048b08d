package io.mycelium.testbed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Kills and freezes a group of processes, including those that it starts in the meantime. */
final class Signals {
  private Signals() {}

  /** Returns when all have ended. */
  static void kill(Supplier<List<ProcessHandle>> group) {
    // First frozen, so that none can react to the death of another.
    var _ = freeze(group);
    group.get().forEach(ProcessHandle::destroyForcibly);
    Waiting.awaitTrue("the end of killed processes", Waiting.LIMIT, () -> group.get().isEmpty());
  }

  /** Returns the action that resumes the processes. */
  static Runnable freeze(Supplier<List<ProcessHandle>> group) {
    Set<ProcessHandle> frozen = new LinkedHashSet<>();
    while (frozen.addAll(group.get())) {
      send("STOP", frozen);
    }
    return () -> send("CONT", frozen);
  }

  private static void send(String signal, Collection<ProcessHandle> processes) {
    Object[] ids =
        processes.stream().filter(ProcessHandle::isAlive).map(ProcessHandle::pid).toArray();
    if (ids.length > 0) {
      // The command fails for a process that has just ended, and still signals the others.
      var _ = Programs.run(Programs.builder(Programs.script("kill -" + signal + " \"$@\"", ids)));
    }
  }

  /** The id of a process in its own namespace; -1 if it has ended. */
  static long innerId(ProcessHandle process) {
    try {
      return Files.readAllLines(Path.of("/proc/%d/status".formatted(process.pid())), ISO_8859_1)
          .stream()
          .filter(line -> line.startsWith("NSpid:"))
          .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf('\t') + 1)))
          .findFirst()
          .orElse(-1);
    } catch (IOException e) {
      return -1;
    }
  }
}
