package io.mycelium.runtime.confinement;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * All processes that a slot has started, found by their parents and, on Linux, by an inherited
 * environment variable; without that, an orphan could not be attributed. A process that changes its
 * environment and leaves its parent is not found.
 */
public final class ProcessTree {
  /** The variable; its value is the mark of a slot, which begins with that of the node. */
  public static final String VARIABLE = "MYCELIUM_SLOT";

  private static final Path PROC = Path.of("/proc");
  private static final Duration AGAIN = Duration.ofMillis(5);
  private static final int MAX_LISTINGS = 50;

  private final String entry;
  private final long spared;
  private final List<String> sparedEntries;

  private ProcessTree(String entry, long spared, List<String> sparedEntries) {
    this.entry = entry;
    this.spared = spared;
    this.sparedEntries = sparedEntries;
  }

  private static String entry(String mark) {
    return "\0" + VARIABLE + "=" + mark;
  }

  /** The processes whose mark has this prefix. */
  public static ProcessTree of(String mark) {
    return new ProcessTree(entry(mark), -1, List.of());
  }

  /** The processes whose mark has this prefix, except the spared one. */
  public static ProcessTree besides(String mark, ProcessHandle spared) {
    return new ProcessTree(entry(mark), spared.pid(), List.of());
  }

  /** This tree without the processes whose marks have one of these prefixes. */
  public ProcessTree sparing(List<String> marks) {
    return new ProcessTree(entry, spared, marks.stream().map(ProcessTree::entry).toList());
  }

  /** The live processes among the root, its descendants and the marked processes. */
  public Map<Long, ProcessHandle> living(Optional<ProcessHandle> root) {
    Map<Long, ProcessHandle> found = new HashMap<>();
    // If the root has ended, its pid may belong to an unrelated process with unrelated children.
    root.filter(ProcessHandle::isAlive)
        .ifPresent(
            handle ->
                Stream.concat(Stream.of(handle), handle.descendants())
                    .forEach(each -> found.put(each.pid(), each)));
    found.values().removeIf(each -> !lives(each));
    marked().forEach(each -> found.put(each.pid(), each));
    found.remove(spared);
    return found;
  }

  /** Lists the processes again if one has ended meanwhile, since it may have left a new child. */
  private List<ProcessHandle> marked() {
    List<ProcessHandle> marked = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    boolean mayHaveMissed = true;
    for (int listing = 0; mayHaveMissed && listing < MAX_LISTINGS; listing++) {
      mayHaveMissed = false;
      for (String pid : Objects.requireNonNullElse(PROC.toFile().list(), new String[0])) {
        if (!Character.isDigit(pid.charAt(0)) || !seen.add(pid)) {
          continue;
        }
        String environment = environment(pid);
        if (environment.contains(entry)
            && sparedEntries.stream().noneMatch(environment::contains)) {
          Optional<ProcessHandle> live =
              ProcessHandle.of(Long.parseLong(pid)).filter(ProcessTree::lives);
          live.ifPresent(marked::add);
          mayHaveMissed |= live.isEmpty();
        } else {
          mayHaveMissed |= environment.length() == 1;
        }
      }
    }
    return marked;
  }

  private static String environment(String pid) {
    try {
      return "\0" + ProcFile.environment(PROC.resolve(pid));
    } catch (OutOfMemoryError e) {
      // A component's own JVM must still end the other processes when its heap is full.
      return "\0";
    }
  }

  /** Whether a process still runs; a zombie does not. */
  private static boolean lives(ProcessHandle handle) {
    if (!handle.isAlive()) {
      return false;
    }
    String status = ProcFile.read(PROC.resolve(Long.toString(handle.pid()), "status"));
    if (status.isEmpty()) {
      return handle.isAlive();
    }
    // The state is that of its first thread, which may exit before the others.
    return !ProcFile.value(status, "State:").matches("[ZX]")
        || !ProcFile.value(status, "Threads:").matches("[01]");
  }

  /**
   * Kills all processes of the tree, repeatedly until none is left.
   *
   * @return completes with the ids of the processes that are left after the limit
   */
  public CompletableFuture<List<Long>> end(Optional<ProcessHandle> root, Duration limit) {
    CompletableFuture<List<Long>> ended = new CompletableFuture<>();
    Executor later = CompletableFuture.delayedExecutor(AGAIN.toMillis(), TimeUnit.MILLISECONDS);
    long rounds = Math.max(1, limit.dividedBy(AGAIN));
    Thread.ofVirtual().name("end " + entry.strip()).start(() -> round(root, rounds, later, ended));
    return ended;
  }

  private void round(
      Optional<ProcessHandle> root,
      long rounds,
      Executor later,
      CompletableFuture<List<Long>> ended) {
    Map<Long, ProcessHandle> left = living(root);
    if (left.isEmpty() || rounds == 0) {
      ended.complete(left.keySet().stream().sorted().toList());
      return;
    }
    left.values().forEach(ProcessHandle::destroyForcibly);
    later.execute(() -> round(root, rounds - 1, later, ended));
  }

  /** The resident bytes of all live processes; 0 if unknown. Reads many files. */
  public long memoryBytes(Optional<ProcessHandle> root) {
    return living(root).values().stream().mapToLong(ProcessTree::residentBytes).sum();
  }

  /** The resident bytes of the root and its descendants; 0 if unknown. */
  public static long memoryBytes(ProcessHandle root) {
    return Stream.concat(Stream.of(root), root.descendants())
        .mapToLong(ProcessTree::residentBytes)
        .sum();
  }

  private static long residentBytes(ProcessHandle process) {
    Path status = PROC.resolve(Long.toString(process.pid())).resolve("status");
    try (Stream<String> lines = Files.lines(status, StandardCharsets.ISO_8859_1)) {
      return lines
          .filter(line -> line.startsWith("VmRSS:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
          .sum();
    } catch (IOException | RuntimeException gone) {
      return 0;
    }
  }
}
