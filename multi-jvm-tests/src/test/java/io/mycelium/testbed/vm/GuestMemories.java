package io.mycelium.testbed.vm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Compares the memory files of a guest and its replica. */
final class GuestMemories {
  private GuestMemories() {}

  static boolean areEqual(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      List<Path> memories =
          files
              .filter(it -> it.endsWith("ram") && Files.isRegularFile(it))
              .filter(GuestMemories::isInUse)
              .toList();
      return memories.size() == 2 && Files.mismatch(memories.get(0), memories.get(1)) == -1;
    } catch (IOException | UncheckedIOException e) {
      return false;
    }
  }

  /** A node that was killed in an earlier test may have left the memory of another machine. */
  private static boolean isInUse(Path memory) {
    Path pid = memory.resolveSibling("pid");
    try {
      return Files.notExists(pid)
          || ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).isPresent();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
