package io.mycelium.machine.backup;

import io.mycelium.cluster.IdentityFiles;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.journal.JournalSetup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys and sealed files in a machine's last backup. The fleet directory has their digests, so
 * that nobody has to read the backup, which may be elsewhere by now.
 */
public final class SavedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(SavedFiles.class);

  /** The time of the backup, and then one digest a line. */
  static final String FILE = "last-backup-digests.txt";

  /** Leaves out the key of an authority that is not in use yet. */
  private static final Pattern KEY = Pattern.compile("(?!authority/.*/).*\\.keys?");

  private static final String SEALED = "archive/sealed-";

  private SavedFiles() {}

  /** Notes the files that both the directory and a backup have. */
  static void record(Path directory, Instant time, Path backup) throws IOException {
    List<String> lines = new ArrayList<>(List.of(time.toString()));
    BiConsumer<String, String> note =
        (name, digest) -> {
          if ((KEY.matcher(name).matches() || name.startsWith(SEALED))
              && Files.exists(directory.resolve(name))) {
            lines.add(digest);
          }
        };
    try (ZipFile zip = new ZipFile(backup.toFile())) {
      BackupContents.of(zip)
          .orElseThrow()
          .entries()
          .forEach(entry -> note.accept(entry.name(), entry.sha256()));
    }
    SharedEntry.forEach(backup, entry -> note.accept(entry.name(), entry.digest().hex()));
    DurableFile.replace(
        directory.resolve(FILE),
        String.join("\n", lines).getBytes(StandardCharsets.UTF_8),
        DurableFile.OWNER_ONLY);
  }

  /** Empty without a backup, or if a version before 0.4.0 has taken the last one. */
  private static Optional<Set<String>> digests(Path directory) {
    try {
      Set<String> lines = Set.copyOf(Files.readAllLines(directory.resolve(FILE)));
      return LastBackup.of(directory)
          .filter(time -> lines.contains(time.toString()))
          .map(_ -> lines);
    } catch (IOException e) {
      LOG.debug("the content of the last backup is unknown: {}", e.toString());
      return Optional.empty();
    }
  }

  /** Tells by its digest whether the last backup has a sealed file. */
  public static Predicate<Digest> of(Path directory) {
    Set<String> saved = digests(directory).orElse(Set.of());
    return digest -> saved.contains(digest.hex());
  }

  /** The files with keys that need a backup, by their names in the fleet directory. */
  public static List<String> unsavedKeys(FleetDirectory fleet) {
    Path root = fleet.root();
    Optional<Instant> last = LastBackup.of(root);
    Optional<Set<String>> saved = digests(root);
    List<String> unsaved = new ArrayList<>();
    for (Path file : fleet.identityFiles()) {
      String name = root.relativize(file).toString();
      if (KEY.matcher(name).matches()
          && last.map(time -> isNew(file, time, saved))
              .orElseGet(() -> needsFirstBackup(fleet, file))) {
        unsaved.add(name);
      }
    }
    return unsaved;
  }

  private static boolean isNew(Path key, Instant backup, Optional<Set<String>> saved) {
    try {
      return saved.isPresent()
          ? !saved.get().contains(Digest.of(Files.readAllBytes(key)).hex())
          : Files.getLastModifiedTime(key).toInstant().isAfter(backup);
    } catch (IOException e) {
      // A key that is being replaced is absent for a moment.
      return Files.exists(key);
    }
  }

  /**
   * A new machine has some days for its first backup, unless a database depends on a key that was
   * made later. All members have the key for secrets, so only the founder reports that one.
   */
  private static boolean needsFirstBackup(FleetDirectory fleet, Path key) {
    if (JournalSetup.current(fleet.root()).isEmpty()) {
      return false;
    }
    if (key.endsWith(FleetDirectory.SECRET_KEYS)) {
      return Machine.of(fleet.root()).map(machine -> machine.peer().isEmpty()).orElse(true);
    }
    return key.startsWith(fleet.authority())
        && new AuthorityFiles(fleet).succession().isPresent()
        && IdentityFiles.hasAuthority(fleet.authority());
  }
}
