package io.mycelium.machine.backup;

import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.PrivateFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.function.Consumer;

/** The ways in which a restore handles the files in a backup's {@link SharedFolder}. */
public enum SharedRestore {
  /** Copies all, and refuses if one is missing or damaged. */
  ALL,
  /** Copies those that are intact. */
  AVAILABLE,
  /** Copies the intact archives and bundles, for a machine that still has its stored files. */
  WITHOUT_STORED_FILES,
  /** Hashes all and refuses like {@link #ALL}, but links to the archives and bundles. */
  LINKS,
  /** Only refuses if one is missing or has another size. */
  SIZES;

  /** The counts of one restore. */
  private static final class Counts {
    private long files;
    private long storedFiles;
    private long bad;
    private String firstBad = "";
  }

  /** Handles the list in a directory that is being restored; returns a clause on the result. */
  String apply(SharedFolder shared, Path staging, Consumer<String> progress) throws IOException {
    Counts counts = new Counts();
    Path list = staging.resolve(SharedEntry.LIST);
    if (Files.exists(list)) {
      SharedEntry.forEach(
          Files.newInputStream(list),
          entry -> {
            BackupContents.checkName(entry.name());
            progress.accept("file %d, %s".formatted(++counts.files, entry.name()));
            if (!place(shared, entry, staging.resolve(entry.name()))) {
              if (counts.bad++ == 0) {
                counts.firstBad = "%s for %s".formatted(shared.path(entry.digest()), entry.name());
              }
            } else if (entry.isStoredFile()) {
              counts.storedFiles++;
            }
          });
      Files.delete(list);
    }
    return outcome(counts);
  }

  private String outcome(Counts counts) {
    String bad =
        "%d of its %d shared files are missing or damaged, the first is %s"
            .formatted(counts.bad, counts.files, counts.firstBad);
    if (counts.bad > 0 && this != AVAILABLE && this != WITHOUT_STORED_FILES) {
      throw new WardenException(
          bad
              + "; put the folder 'shared' beside the backup, or restore with --allow-missing; if the fleet still exists, delete the damaged file, and its next backup copies it again");
    }
    String stored =
        counts.storedFiles > 0
            ? "; with %d copies of stored files".formatted(counts.storedFiles)
            : "; without the inputs, outputs and logs of tasks, unless you copy nodes/NODE/files there";
    return (this == WITHOUT_STORED_FILES ? "" : stored) + (counts.bad > 0 ? "; " + bad : "");
  }

  private boolean place(SharedFolder shared, SharedEntry entry, Path target) throws IOException {
    return switch (this) {
      case ALL, AVAILABLE -> copy(shared, entry, target);
      case WITHOUT_STORED_FILES -> entry.isStoredFile() || copy(shared, entry, target);
      case LINKS -> link(shared, entry, target);
      case SIZES -> shared.has(entry);
    };
  }

  private static boolean link(SharedFolder shared, SharedEntry entry, Path target)
      throws IOException {
    if (!entry.isStoredFile()) {
      PrivateFiles.createDirectories(target.resolveSibling(""));
      Files.createSymbolicLink(target, shared.path(entry.digest()));
    }
    return shared.read(entry, OutputStream.nullOutputStream());
  }

  private static boolean copy(SharedFolder shared, SharedEntry entry, Path target)
      throws IOException {
    PrivateFiles.createDirectories(target.resolveSibling(""));
    boolean intact;
    try (OutputStream out =
        Files.newOutputStream(Files.createFile(target, DurableFile.OWNER_ONLY))) {
      intact = shared.read(entry, out);
    }
    if (!intact) {
      Files.delete(target);
      return false;
    }
    Files.setLastModifiedTime(target, FileTime.fromMillis(entry.modifiedMs()));
    if (entry.isStoredFile()) {
      var _ = target.toFile().setReadOnly();
    }
    DurableFile.force(target);
    return true;
  }
}
