package io.mycelium.simulation;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The real folders of one run's machines; in memory where possible, since the product forces. */
final class ScratchFolders {
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final Path ROOT =
      create(Files.isWritable(MEMORY) ? MEMORY : Path.of(System.getProperty("java.io.tmpdir")));

  static {
    // A search ends while its other runs go on.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(ROOT)));
  }

  private final Map<NodeId, Path> folders = new HashMap<>();

  Path of(Machine machine) {
    return folders.computeIfAbsent(machine.id, _ -> create());
  }

  void close() {
    folders.values().forEach(ScratchFolders::delete);
  }

  static Path create() {
    return create(ROOT);
  }

  private static Path create(Path parent) {
    try {
      return Files.createTempDirectory(parent, "mycelium-simulation-");
    } catch (IOException e) {
      throw new IllegalStateException("the simulation can't write to " + parent, e);
    }
  }

  static void delete(Path folder) {
    try {
      FileTree.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
