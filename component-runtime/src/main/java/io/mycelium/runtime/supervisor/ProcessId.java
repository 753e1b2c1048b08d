package io.mycelium.runtime.supervisor;

import io.mycelium.runtime.confinement.ProcFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A process of this boot.
 *
 * @param start its start in clock ticks, which tells it from a later process with the same id
 */
public record ProcessId(long pid, String start) {
  // Fields of proc_pid_stat(5), counted after the name.
  private static final int STATE = 0;
  private static final int SESSION = 3;
  private static final int THREADS = 17;
  private static final int START = 19;

  /** The process that has this id now; one that never {@link #lives} if there is none. */
  public static ProcessId of(long pid) {
    List<String> stat = stat(pid);
    return new ProcessId(pid, stat.isEmpty() ? "none" : stat.get(START));
  }

  static ProcessId parse(String text) {
    String[] words = text.strip().split(" ", -1);
    return text.strip().matches("\\d{1,10} \\w+")
        ? new ProcessId(Long.parseLong(words[0]), words[1])
        : of(0);
  }

  private static List<String> stat(long pid) {
    String text = ProcFile.read(Path.of("/proc/" + pid + "/stat"));
    return text.isEmpty()
        ? List.of()
        : List.of(text.substring(text.lastIndexOf(')') + 2).split(" "));
  }

  /** Whether it still runs or is stopped; a zombie does not. */
  public boolean lives() {
    List<String> stat = stat(pid);
    return !stat.isEmpty()
        && stat.get(START).equals(start)
        && !(stat.get(STATE).matches("[ZX]") && stat.get(THREADS).matches("[01]"));
  }

  /** Empty once it has ended. */
  public Optional<ProcessHandle> handle() {
    Optional<ProcessHandle> handle = ProcessHandle.of(pid);
    return lives() ? handle : Optional.empty();
  }

  /** The children of its first thread, the oldest first. */
  public List<ProcessId> children() {
    return Stream.of(
            ProcFile.read(Path.of("/proc/" + pid + "/task/" + pid + "/children")).split(" "))
        .filter(word -> !word.isBlank())
        .map(word -> of(Long.parseLong(word)))
        .toList();
  }

  boolean leadsSession() {
    List<String> stat = stat(pid);
    return !stat.isEmpty() && stat.get(SESSION).equals(Long.toString(pid));
  }

  @Override
  public String toString() {
    return pid + " " + start;
  }
}
