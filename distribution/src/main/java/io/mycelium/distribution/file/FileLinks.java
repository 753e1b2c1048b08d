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

/** Gives programs the files of a {@link FileFolder}, as hard links or as copies. Thread-safe. */
public final class FileLinks {
  private static final Set<PosixFilePermission> READ_ONLY =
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

  /** Makes a private copy, and fails as unavailable if a large file has changed meanwhile. */
  public void copy(StoredFile file, Path target) throws IOException {
    Path stored = folder.path(file.digest());
    Optional<Object> before = keyOf(stored);
    Files.setPosixFilePermissions(Files.copy(stored, target), READ_ONLY);
    if (FileChunks.isSmall(file)
        || (checks.isFresh(file.digest()) && keyOf(stored).equals(before))
        || hasDigest(file, target, Progress.NONE)) {
      return;
    }
    Files.delete(target);
    throw new FileStoreException(
        FileStoreException.Reason.UNAVAILABLE,
        "file %s was damaged while it was copied".formatted(file.digest()));
  }

  /** Deletes a link, if it exists, in a way that keeps the check of a large copy valid. */
  public void remove(StoredFile file, Path link) throws IOException {
    // Deleting the last link to a large file takes long, and so must not hold the folder's lock.
    if (!FileChunks.isSmall(file) && leadsToCopy(file, link)) {
      change(file, () -> Files.delete(link));
    } else {
      Files.deleteIfExists(link);
    }
  }

  /**
   * Deletes a link that still has the bytes of the file. Returns false, and keeps the link, if it
   * is damaged. A link that is gone already is judged by the store's copy, to which it led.
   */
  public boolean removeIfSound(StoredFile file, Path link, Progress progress) throws IOException {
    if (Files.notExists(link)) {
      return folder.open(file.digest(), progress).isPresent()
          || !folder.deletions().damaged().contains(file.digest());
    }
    boolean isSound = isSoundCopy(file, link, progress) || hasDigest(file, link, progress);
    if (isSound) {
      remove(file, link);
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
    Optional<Object> copy = keyOf(folder.path(file.digest()));
    return copy.isPresent() && copy.equals(keyOf(link));
  }

  private static Optional<Object> keyOf(Path file) {
    return FileFolder.attributes(file).map(BasicFileAttributes::fileKey);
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
