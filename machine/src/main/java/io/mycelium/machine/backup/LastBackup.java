package io.mycelium.machine.backup;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.backup.ComponentBackup.Instance;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.machine.identity.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time of a fleet directory's last backup and the components that it lacks, kept in files
 * there.
 */
public final class LastBackup {
  private static final Logger LOG = LoggerFactory.getLogger(LastBackup.class);
  static final String FILE = "last-backup.json";
  private static final String UNSAVED = "last-backup-unsaved.json";

  private LastBackup() {}

  /**
   * Stores the time and the {@link SavedFiles}. The backup is valid without, so a failure is only
   * logged.
   */
  static void record(Path directory, Instant time, Path backup) {
    try {
      PrivateFiles.write(directory.resolve(FILE), time.toString());
      SavedFiles.record(directory, time, backup);
    } catch (WardenException | IOException e) {
      LOG.warn("the backup is not recorded: {}", e.getMessage());
    }
  }

  /** The time; empty if no readable one is recorded. */
  public static Optional<Instant> of(Path directory) {
    try {
      return PrivateFiles.read(directory.resolve(FILE), String.class).map(Instant::parse);
    } catch (WardenException | DateTimeParseException e) {
      LOG.debug("the time of the last backup can't be read", e);
      return Optional.empty();
    }
  }

  /** Keeps the components that the backup has failed to save. A failure is only logged. */
  static void recordUnsaved(Path directory, List<Instance> unsaved) {
    try {
      PrivateFiles.write(directory.resolve(UNSAVED), unsaved);
      DirectoryOwner.handOver(directory, directory.resolve(UNSAVED));
    } catch (WardenException e) {
      LOG.warn("what the backup lacks is not recorded: {}", e.getMessage());
    }
  }

  /** The components of a node that the backup has failed to save. */
  public static List<String> unsaved(Path directory, String node) {
    try {
      return PrivateFiles.read(directory.resolve(UNSAVED), Instance[].class).stream()
          .flatMap(Stream::of)
          .filter(instance -> node.equals(instance.node()))
          .map(Instance::component)
          .toList();
    } catch (WardenException e) {
      LOG.debug("what the last backup lacks can't be read", e);
      return List.of();
    }
  }
}
