package io.mycelium.runtime.exec;

import io.mycelium.runtime.AttemptFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/**
 * The folders of an attempt, by their absolute paths on the node or in the sandbox.
 *
 * @param component the working directory
 */
record ProgramFolders(
    Path component, Path inputs, Path outputs, Path state, Path secrets, Path temporary) {
  /** The paths in the sandbox, which are the same for all attempts. */
  static final ProgramFolders SANDBOXED =
      new ProgramFolders(
          Path.of("/mycelium/component"),
          Path.of("/mycelium/inputs"),
          Path.of("/mycelium/outputs"),
          Path.of("/mycelium/state"),
          Path.of("/mycelium/secrets"),
          Path.of("/tmp"));

  /** Creates the missing folders. Only the node's user can enter the last two. */
  static ProgramFolders create(Path component, Path state, AttemptFolders attempt)
      throws IOException {
    Path root = attempt.root();
    if (!Files.isDirectory(state)) {
      Files.createDirectories(state);
    }
    return new ProgramFolders(
        component,
        attempt.inputs().toAbsolutePath(),
        attempt.outputs().toAbsolutePath(),
        state.toAbsolutePath(),
        createPrivate(root.resolve("secrets")),
        createPrivate(root.resolve("tmp")));
  }

  /** The sandbox shows it as {@code /dev/shm}; exists only if there is one. */
  Path sharedMemory() {
    return temporary.resolveSibling("shm");
  }

  /** Takes the attempt's changes to its root; exists only if that is writable. */
  Path overlay() {
    return temporary.resolveSibling("overlay");
  }

  /** Those that a sandbox mounts from the attempt's own folder, given the component's files. */
  List<Path> mounted(Path files) {
    return Stream.of(component, inputs, outputs, secrets, temporary, sharedMemory(), overlay())
        .filter(folder -> !folder.equals(files))
        .filter(folder -> !folder.equals(overlay()) || Files.exists(folder))
        .toList();
  }

  static Path createPrivate(Path folder) throws IOException {
    return Files.createDirectories(
        folder.toAbsolutePath(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }
}
