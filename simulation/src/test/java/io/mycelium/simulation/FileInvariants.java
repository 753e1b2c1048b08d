package io.mycelium.simulation;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The fleet's promises about its files, tracked apart from its references and decisions. */
final class FileInvariants {
  /** Covers the differences between the clocks. */
  private static final long MARGIN_MS = 1_000;

  private final Map<Digest, Long> storedAtMs = new TreeMap<>();
  private final Map<Digest, Long> erasedAtMs = new TreeMap<>();

  /** For each file and node, the event until which an erased copy may still be there. */
  private final Set<Excuse> excuses = new HashSet<>();

  enum Until {
    /** The node has missed the order, and learns of it from the log. */
    LOG_READ,
    /** The operator has copied the file in from a backup. */
    PASS,
    /** A worker may have the file from work that a restore has undone. */
    NEXT_ERASURE
  }

  private record Excuse(Digest file, NodeId node, Until until) {}

  /** Fails if a file that open work needs, or whose retention runs, is on no member's disk. */
  void neededFilesStay(List<FileMachine> members, Set<Digest> ofOpenWork, long nowMs) {
    storedAtMs.forEach(
        (file, sinceMs) -> {
          if ((ofOpenWork.contains(file) || isRetained(sinceMs, nowMs))
              && members.stream().noneMatch(member -> member.has(file))) {
            throw new AssertionError("NEEDED_FILES_STAY: no member has " + file);
          }
        });
  }

  /** Fails if a running node has an erased file. After one retention, expiry takes over. */
  void erasedFilesGo(List<FileMachine> running, long nowMs) {
    erasedAtMs.forEach(
        (file, sinceMs) -> {
          for (FileMachine node : running) {
            if (isRetained(sinceMs, nowMs)
                && node.has(file)
                && Stream.of(Until.values())
                    .noneMatch(until -> excuses.contains(new Excuse(file, node.id, until)))) {
              throw new AssertionError("ERASED_FILES_GO: %s has %s".formatted(node, file));
            }
          }
        });
  }

  private static boolean isRetained(long sinceMs, long nowMs) {
    return nowMs - sinceMs < FileMachine.LIMITS.retention().toMillis() - MARGIN_MS;
  }

  void stored(Digest file, long nowMs) {
    storedAtMs.put(file, nowMs);
    erasedAtMs.remove(file);
  }

  /** An erasure has begun, and neither another task nor the retry of a job needs the file. */
  void erasing(Digest file) {
    storedAtMs.remove(file);
  }

  /** That erasure has ended. It covers the file unless that was stored again meanwhile. */
  void erased(Digest file, long beganMs, List<FileMachine> missed) {
    if (!storedAtMs.containsKey(file)) {
      erasedAtMs.put(file, beganMs);
      excuses.removeIf(excuse -> excuse.file().equals(file));
      missed.forEach(node -> excuses.add(new Excuse(file, node.id, Until.LOG_READ)));
    }
  }

  void excuse(FileMachine node, Until until) {
    erasedAtMs.keySet().forEach(file -> excuses.add(new Excuse(file, node.id, until)));
  }

  void reached(FileMachine node, Until until) {
    excuses.removeIf(excuse -> excuse.node().equals(node.id) && excuse.until() == until);
  }

  FileInvariants copy() {
    FileInvariants copy = new FileInvariants();
    copy.storedAtMs.putAll(storedAtMs);
    copy.erasedAtMs.putAll(erasedAtMs);
    return copy;
  }
}
