package io.mycelium.runtime.exec;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.file.FileChunks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

/**
 * Moves the mounted folders of a {@link SharedSandbox} from one attempt's folder to the next. A
 * mount follows its folder, so while an item runs, its attempt's folder is like any other.
 *
 * @param home has them between two items
 */
record SandboxFolders(Path home, List<Path> names) {
  /** Whether an attempt's inputs can be moved. A rename would void the check of a large file. */
  static boolean hasSmallInputs(Path inputs) throws IOException {
    for (Path entry : SandboxTraces.entries(inputs)) {
      if (Files.readAttributes(entry, BasicFileAttributes.class, NOFOLLOW_LINKS).size()
          > FileChunks.USUAL_BYTES) {
        return false;
      }
    }
    return true;
  }

  /** Whether an attempt's outputs can be moved. A read-only folder can't get another parent. */
  static boolean hasMovableOutputs(Path outputs) throws IOException {
    return SandboxTraces.entries(outputs).stream()
        .allMatch(entry -> !Files.isDirectory(entry, NOFOLLOW_LINKS) || Files.isWritable(entry));
  }

  /** Takes the folders from an attempt that has ended, which keeps its inputs and outputs. */
  static SandboxFolders takeFrom(ProgramSlot.Parts slot, ProgramFolders folders, Path home)
      throws IOException {
    List<Path> mounted = folders.mounted(slot.files());
    SandboxTraces.empty(folders.secrets());
    if (slot.spec().scratch()) {
      SandboxTraces.empty(folders.component());
    }
    for (Path folder : mounted) {
      Path kept = home.resolve(folder.getFileName());
      rename(folder, kept);
      if (folder.equals(folders.inputs()) || folder.equals(folders.outputs())) {
        moveEntries(kept, Files.createDirectory(folder));
      }
    }
    return new SandboxFolders(home, mounted.stream().map(Path::getFileName).toList());
  }

  /** Puts the folders into an attempt's folder, with the inputs that it has there. */
  void lendTo(Path attempt) throws IOException {
    for (Path name : names) {
      if (Files.exists(attempt.resolve(name))) {
        moveEntries(attempt.resolve(name), home.resolve(name));
      }
      rename(home.resolve(name), attempt.resolve(name));
    }
  }

  private static void moveEntries(Path from, Path to) throws IOException {
    for (Path entry : SandboxTraces.entries(from)) {
      AtomicFile.rename(entry, to.resolve(entry.getFileName()));
    }
  }

  /** Also renames the read-only folder of an operation's sources. */
  private static void rename(Path folder, Path to) throws IOException {
    boolean wasReadOnly = !Files.isWritable(folder) && folder.toFile().setWritable(true);
    AtomicFile.rename(folder, to);
    if (wasReadOnly) {
      var _ = to.toFile().setWritable(false, false);
    }
  }
}
