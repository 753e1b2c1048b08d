package io.mycelium.distribution.file;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.download.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The fleet's files, as one node uses them. All methods are thread-safe, block, end on an
 * interrupt, and fail with {@link FileStoreException}. An empty collection costs nothing.
 */
public interface FileStore {
  /**
   * Copies a regular file to this node's store, forces it to disk and starts its retention. The
   * caller keeps the original. A symbolic link is refused.
   */
  StoredFile add(Path file);

  /**
   * Like {@link #add} for each file, in the same order; small files are forced together.
   *
   * @param mayMove whether no process can write these files any more. The store may then take a
   *     large one instead of a copy, so the caller may only read and delete it.
   */
  default List<StoredFile> addAll(List<Path> files, BooleanSupplier mayMove, Progress ofEach) {
    return files.stream().map(this::add).toList();
  }

  /**
   * Downloads the small files that this node lacks in groups, so that {@link #fetch} finds them
   * here. It never fails, and leaves a file that it can't get to {@code fetch}.
   */
  default void prefetch(Collection<StoredFile> files) {}

  /**
   * Returns when each file is on the disks of two nodes, or of one if the fleet has no other, and
   * starts its retention anew. The files may be on any node, so this also checks that they exist.
   */
  void keep(Collection<StoredFile> files);

  /** The claims that protect this node's new files from erasures. Claim a file before keep. */
  FileClaims claims();

  /** The links by which programs read this node's copies. Fetch a file first. */
  FileLinks links();

  /** Like {@link #keep} with few messages, for many files that mostly have their copies. */
  default void keepAll(List<StoredFile> files) {
    keep(files);
  }

  /** The content of a file that is small enough for memory. */
  default byte[] read(StoredFile file) {
    try {
      return Files.readAllBytes(fetch(file, Progress.NONE));
    } catch (IOException e) {
      throw FileStoreException.io("read file " + file.digest(), e);
    }
  }

  /**
   * The verified file on this node, downloaded from its peers if necessary. The path is read-only
   * and stays for at least a minute: open, link or copy it, and never change it.
   */
  Path fetch(StoredFile file, Progress progress);

  /**
   * How many bytes of these files each node has, or a worker probably has. Nodes with none, or no
   * answer, are left out.
   */
  Map<NodeId, Long> holders(Collection<StoredFile> files);

  /** Whether every member says that it lacks the file. One that does not answer may have it. */
  default boolean isAbsent(StoredFile file) {
    return holders(List.of(file)).isEmpty();
  }
}
