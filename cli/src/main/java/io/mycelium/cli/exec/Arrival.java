package io.mycelium.cli.exec;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Files on their way to local paths. Each is written to a hidden folder on its target's file
 * system, and nothing else changes before {@link #commit}. No local file is ever deleted.
 */
final class Arrival implements AutoCloseable {
  /** Begins the names of the hidden folders. */
  static final String PREFIX = ".mycelium-part";

  /** The hidden folder in each folder that gets an entry. */
  private final Map<Path, Path> drafts = new HashMap<>();

  private boolean isClosed;

  /** Refuses a target that leads through a link below {@code base}, or has the other kind. */
  static void check(Path base, Path target, boolean isFolder) {
    Path at = base;
    for (Path part : base.relativize(target)) {
      at = at.resolve(part);
      if (Files.isSymbolicLink(at)) {
        throw new RefusedException(
            "the output %s would leave its path through the link %s; remove the link"
                .formatted(target, at));
      }
      boolean needsFolder = isFolder || !at.equals(target);
      if (Files.exists(at) && !(needsFolder ? Files.isDirectory(at) : Files.isRegularFile(at))) {
        throw new RefusedException(
            "%s is in the way of the output %s, since it is no %s; move it"
                .formatted(at, target, needsFolder ? "folder" : "regular file"));
      }
    }
  }

  /** The path at which to create the file or folder that is to become the target. */
  synchronized Path draftOf(Path target) throws IOException {
    if (isClosed) {
      throw new IOException("the command was stopped");
    }
    Path folder = target.resolveSibling("");
    while (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      folder = folder.resolveSibling("");
    }
    Path hidden = drafts.get(folder);
    if (hidden == null) {
      hidden = Files.createTempDirectory(folder, PREFIX);
      drafts.put(folder, hidden);
    }
    Path draft = hidden.resolve(folder.relativize(target));
    Files.createDirectories(draft.resolveSibling(""));
    return draft;
  }

  /** Forces a complete draft to disk, with the permissions of the file that it replaces. */
  static void finish(Path draft, Path target, boolean isExecutable) throws IOException {
    DurableFile.force(draft);
    String mode =
        PosixFilePermissions.toString(
            Files.getPosixFilePermissions(Files.exists(target) ? target : draft));
    Files.setPosixFilePermissions(
        draft,
        PosixFilePermissions.fromString(
            isExecutable ? mode.replaceAll("(r.)-", "$1x") : mode.replace('x', '-')));
  }

  /** Renames all drafts. A new folder appears at once; an existing one keeps its other files. */
  synchronized void commit() throws IOException {
    if (isClosed) {
      throw new IOException("the command was stopped");
    }
    for (Map.Entry<Path, Path> each : drafts.entrySet()) {
      moveEntries(each.getValue(), each.getKey());
    }
  }

  private static void moveEntries(Path from, Path to) throws IOException {
    List<Path> entries;
    try (Stream<Path> listed = Files.list(from)) {
      entries = listed.toList();
    }
    for (Path entry : entries) {
      Path target = to.resolve(from.relativize(entry));
      try {
        AtomicFile.rename(entry, target);
      } catch (FileSystemException e) {
        // Another command may have made the folder meanwhile.
        if (!Files.isDirectory(entry) || !Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
          throw e;
        }
        moveEntries(entry, target);
      }
    }
  }

  /** Deletes the hidden folders; waits for a commit that has begun. */
  @Override
  public synchronized void close() {
    isClosed = true;
    for (Path hidden : drafts.values()) {
      try {
        FileTree.delete(hidden);
      } catch (IOException _) {
        // It stays hidden, and is never sent as an input.
      }
    }
  }
}
