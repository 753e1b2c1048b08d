package io.mycelium.machine.backup;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.machine.identity.FinishedFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.LockFile;
import io.mycelium.machine.identity.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory that a restore fills. It may be a mount point, so the files are assembled inside of
 * it. Until {@link #finish}, no fleet starts there, and the next restore begins anew.
 */
public final class RestoreTarget implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreTarget.class);

  private static final String LOCK = "lock";
  private static final String FLEET = "fleet.json";

  /** The names of the entries that the restore moves into the directory, one a line. */
  private static final String MOVED = "moved";

  private final Path root;
  private final Path work;
  private final boolean isNew;
  private final LockFile lock;
  private boolean finished;

  private RestoreTarget(Path root) {
    this.root = root;
    this.work = root.resolve(FinishedFiles.UNFINISHED_RESTORE);
    this.isNew = Files.notExists(root);
    PrivateFiles.createDirectories(work);
    this.lock =
        LockFile.take(work.resolve(LOCK))
            .orElseThrow(
                () ->
                    new WardenException(
                        "another restore is writing to %s; wait for it".formatted(root)));
  }

  /** Takes a directory that is missing, empty, or has only the files of an interrupted restore. */
  public static RestoreTarget claim(Path root) throws IOException {
    if (Files.exists(root.resolve(FinishedFiles.UNFINISHED_RESTORE))) {
      DirectoryOwner.require(root);
    } else {
      FleetDirectory.requireUsable(root);
    }
    Set<String> expected = new HashSet<>(moved(root));
    expected.addAll(List.of(FinishedFiles.UNFINISHED_RESTORE, FinishedFiles.LOST_AND_FOUND));
    // The operator may have put the data of volumes among the restored files.
    Stream<Path> added =
        entries(root.resolve("nodes")).stream()
            .map(node -> node.resolve("data"))
            .filter(Files::exists);
    Optional<Path> foreign =
        Stream.concat(
                entries(root).stream().filter(entry -> !expected.contains(nameOf(entry))), added)
            .findFirst();
    if (foreign.isPresent()) {
      throw new WardenException(
          "%s is not empty (%s); restore into a new directory with --data"
              .formatted(root, root.relativize(foreign.get())));
    }
    return new RestoreTarget(root);
  }

  private static List<Path> entries(Path folder) throws IOException {
    try (Stream<Path> all = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
      return all.toList();
    }
  }

  private static String nameOf(Path entry) {
    return String.valueOf(entry.getFileName());
  }

  private static List<String> moved(Path root) throws IOException {
    Path list = root.resolve(FinishedFiles.UNFINISHED_RESTORE).resolve(MOVED);
    return Files.exists(list) ? Files.readAllLines(list) : List.of();
  }

  /** Returns an empty folder in which to assemble the fleet directory. */
  Path newStaging() throws IOException {
    deleteMoved();
    Path staging = work.resolve("fleet");
    FileTree.delete(staging);
    PrivateFiles.createDirectories(staging);
    return staging;
  }

  /** Moves the assembled files to their places. */
  void moveIn(Path staging) throws IOException {
    try {
      Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwx------"));
    } catch (FileSystemException e) {
      LOG.debug("a volume of another user keeps its mode; each restored file is private", e);
    }
    // INVARIANT: fleet.json comes last and goes first, since commands know a fleet by it.
    List<String> names =
        entries(staging).stream()
            .map(RestoreTarget::nameOf)
            .sorted(Comparator.comparing(FLEET::equals))
            .toList();
    // Copying the journal into a database adds the directory's lock.
    String list = LOCK + "\n" + String.join("\n", names);
    DurableFile.replace(work.resolve(MOVED), list.getBytes(StandardCharsets.UTF_8));
    DurableFile.force(root);
    for (String name : names) {
      AtomicFile.rename(staging.resolve(name), root.resolve(name));
    }
    DurableFile.force(root);
  }

  private void deleteMoved() throws IOException {
    for (String name : moved(root).reversed()) {
      BackupContents.checkName(name);
      FileTree.delete(root.resolve(name));
    }
  }

  /** Declares the directory a fleet that may start. */
  public void finish() throws IOException {
    finished = true;
    lock.close();
    Path done = root.resolve("restore.finished");
    AtomicFile.rename(work, done);
    DurableFile.force(root);
    FileTree.delete(done);
  }

  /** Removes the files of a restore that has not finished. */
  @Override
  public void close() throws IOException {
    if (finished) {
      return;
    }
    try (lock) {
      deleteMoved();
    }
    FileTree.delete(work);
    if (isNew) {
      Files.delete(root);
    }
  }
}
