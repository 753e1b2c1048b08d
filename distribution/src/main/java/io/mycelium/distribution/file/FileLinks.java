package io.mycelium.distribution.file;

import io.mycelium.distribution.download.Progress;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/** The hard links by which programs read the copies of a {@link FileFolder}. Thread-safe. */
public final class FileLinks {
  /** The permissions of an input. */
  public static final Set<PosixFilePermission> READ_ONLY =
      Set.copyOf(PosixFilePermissions.fromString("r--r--r--"));

  private final FileFolder folder;
  private final FileChecks checks;

  FileLinks(FileFolder folder, FileChecks checks) {
    this.folder = folder;
    this.checks = checks;
  }

  /** Links a copy; false across file systems, and if the copy has too many links. */
  public boolean add(StoredFile file, Path link) throws IOException {
    try {
      change(
          file,
          () ->
              Files.setPosixFilePermissions(
                  Files.createLink(link, folder.path(file.digest())), READ_ONLY));
      return true;
    } catch (FileSystemException _) {
      return false;
    }
  }

  /**
   * Deletes a link that still has the bytes of the file, or is gone already. Returns false, and
   * keeps the link, if it is damaged.
   */
  public boolean removeIfSound(StoredFile file, Path link, Progress progress) throws IOException {
    if (Files.notExists(link)) {
      return true;
    }
    boolean isSound = isSoundCopy(file, link, progress) || hasDigest(file, link, progress);
    if (isSound) {
      change(file, () -> Files.delete(link));
    }
    return isSound;
  }

  /** Uses the store's check, which attempts share, while the link leads to the store's copy. */
  private boolean isSoundCopy(StoredFile file, Path link, Progress progress) {
    return !FileChunks.isSmall(file)
        && leadsToCopy(file, link)
        && folder.open(file.digest(), progress).isPresent()
        && leadsToCopy(file, link);
  }

  private boolean leadsToCopy(StoredFile file, Path link) {
    Optional<Object> copy =
        FileFolder.attributes(folder.path(file.digest())).map(BasicFileAttributes::fileKey);
    return copy.isPresent()
        && copy.equals(FileFolder.attributes(link).map(BasicFileAttributes::fileKey));
  }

  private static boolean hasDigest(StoredFile file, Path link, Progress progress)
      throws IOException {
    if (Files.size(link) != file.sizeBytes()) {
      return false;
    }
    FileHash hash = new FileHash(file.sizeBytes(), false);
    FileHash.read(link, hash::update, progress);
    return hash.finish().equals(file);
  }

  private void change(StoredFile file, RecentChecks.Change change) throws IOException {
    if (FileChunks.isSmall(file)) {
      change.make();
    } else {
      checks.changeMetadata(file.digest(), change);
    }
  }
}
