package io.mycelium.machine.source;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.DirectoryTarget;
import io.mycelium.distribution.source.PieceFile;
import io.mycelium.machine.identity.DirectoryOwner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The folder that the nodes of a fleet fetch from when no peer has a bundle. A bundle appears in it
 * whole and on disk, or not at all.
 *
 * @param folder the path of the folder
 */
public record FleetSource(Path folder) {
  private static final String ENDING = ".bundle";

  /**
   * A bundle in the folder.
   *
   * @param file the bundle's file
   * @param added whether the bundle is new in the folder
   */
  public record Place(Path file, boolean added) {
    /** Deletes the bundle, unless it was there before. */
    public void giveBack() throws IOException {
      if (added) {
        Files.deleteIfExists(file);
        Files.deleteIfExists(PieceFile.of(file));
      }
    }
  }

  /** Whether the bundle with this root is there. */
  public boolean has(Digest root) {
    return Files.exists(folder.resolve(root.hex() + ENDING));
  }

  /** Deletes the bundle with this root, if it is there. */
  public void delete(Digest root) throws IOException {
    var _ = directory();
    new Place(folder.resolve(root.hex() + ENDING), true).giveBack();
  }

  /** Stores a bundle under the root of its content. */
  public Place put(Path bundle, Digest root) throws IOException {
    Path directory = directory();
    Path target = folder.resolve(root.hex() + ENDING);
    boolean added = !Files.exists(target);
    if (!added && Files.mismatch(bundle, target) < 0) {
      return new Place(target, false);
    }
    DirectoryOwner.requireOrRoot(directory);
    try {
      DirectoryTarget.copy(bundle, target);
      PieceFile.write(target);
    } finally {
      DirectoryOwner.handOver(directory, folder.toAbsolutePath());
    }
    return new Place(target, added);
  }

  /** The fleet directory; refuses a link that root must not follow. */
  private Path directory() {
    Path directory = folder.toAbsolutePath().resolveSibling("");
    DirectoryOwner.refuseForeignLinks(directory, List.of(folder.toAbsolutePath()));
    return directory;
  }
}
