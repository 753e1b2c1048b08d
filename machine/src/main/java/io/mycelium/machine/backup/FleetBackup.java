package io.mycelium.machine.backup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.machine.identity.FinishedFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetLock;
import io.mycelium.machine.journal.ServedJournal;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes everything needed to restore a fleet into one file: its identity, its journal, its
 * bundles, its stored files, and the files that {@link ComponentBackup} has collected. The file is
 * as secret as the fleet directory.
 */
public final class FleetBackup {
  private static final InstantSource CLOCK = InstantSource.system();
  private static final String BUNDLE = ".bundle";

  private final FleetDirectory fleet;
  private final Consumer<String> progress;
  private final List<BackupContents.Entry> entries = new ArrayList<>();

  /** Copies the journal into a new file. */
  @FunctionalInterface
  public interface JournalCopy {
    void to(Path file);
  }

  /** Writes the content of an entry. */
  @FunctionalInterface
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  private FleetBackup(FleetDirectory fleet, Consumer<String> progress) {
    this.fleet = fleet;
    this.progress = progress;
  }

  /** Backs up a fleet whose warden does not run; none can start meanwhile. */
  public static String ofStopped(Path root, Path target, Consumer<String> progress) {
    return ofStopped(root, target, true, progress);
  }

  /** The same with a choice of the stored files. */
  public static String ofStopped(
      Path root, Path target, boolean storedFiles, Consumer<String> progress) {
    FleetDirectory fleet =
        FleetDirectory.open(root)
            .orElseThrow(() -> new WardenException("there is no fleet in " + root));
    try (FleetLock lock = FleetLock.takeAsOwnerOrRoot(root)) {
      assert lock != null;
      DirectoryOwner.refuseForeignLinksIn(fleet.root(), fleet.journal());
      try {
        return write(
            fleet,
            file -> ServedJournal.backupStopped(fleet, file, progress),
            target,
            storedFiles,
            progress);
      } finally {
        DirectoryOwner.handOver(
            fleet.root(),
            fleet.journal(),
            fleet.root().resolve(LastBackup.FILE),
            fleet.root().resolve(SavedFiles.FILE));
      }
    }
  }

  /**
   * Writes the backup; refuses to replace a file.
   *
   * @return a description of the backup's content
   */
  public static synchronized String write(
      FleetDirectory fleet,
      JournalCopy journal,
      Path target,
      boolean storedFiles,
      Consumer<String> progress) {
    create(target);
    // Beside the journal, where there is room for it and nobody else can read.
    Path copy = fleet.root().resolve("backup.unfinished");
    boolean complete = false;
    try {
      Files.deleteIfExists(copy);
      progress.accept("copying the journal");
      journal.to(copy);
      String written =
          describe(
              fleet,
              new FleetBackup(fleet, progress).assemble(copy, null, storedFiles, target),
              target);
      complete = true;
      LastBackup.record(fleet.root(), CLOCK.instant(), target);
      return written;
    } catch (IOException | IllegalStateException e) {
      throw new WardenException(
          "the fleet in %s can't be backed up to %s: %s"
              .formatted(fleet.root(), target, e.getMessage()),
          e);
    } finally {
      delete(copy);
      if (!complete) {
        delete(target);
      }
    }
  }

  private static void create(Path target) {
    try {
      Files.createFile(
          target,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    } catch (FileAlreadyExistsException e) {
      throw new WardenException(
          "%s already exists and is not overwritten; choose another name".formatted(target), e);
    } catch (IOException e) {
      throw new WardenException(
          "%s can't be written (%s); choose another place".formatted(target, e), e);
    }
  }

  /** Replaces a file by a copy of the journal, while this process makes no other copy. */
  static synchronized void copyJournal(JournalCopy journal, Path file) {
    delete(file);
    journal.to(file);
  }

  /** Writes a backup whose unchanging files are shared: it holds only their list. */
  static BackupContents writeSharing(
      FleetDirectory fleet, Path journal, Content list, Path target, Consumer<String> progress)
      throws IOException {
    create(target);
    return new FleetBackup(fleet, progress).assemble(journal, list, false, target);
  }

  private BackupContents assemble(
      Path journal, @Nullable Content shared, boolean packsFiles, Path target) throws IOException {
    String createdAt = CLOCK.instant().toString();
    BackupContents contents;
    try (OutputStream bytes =
            new BufferedOutputStream(Files.newOutputStream(target, NOFOLLOW_LINKS, WRITE));
        ZipOutputStream zip = new ZipOutputStream(bytes)) {
      zip.setLevel(Deflater.BEST_SPEED);
      for (Path file : fleet.identityFiles()) {
        add(zip, name(fleet, file), file);
      }
      for (Path plan : FinishedFiles.below(fleet.root().resolve(BackupPlan.FILE))) {
        add(zip, BackupPlan.FILE, plan);
      }
      add(zip, BackupContents.JOURNAL, journal);
      for (Map.Entry<String, Path> archive : ComponentBackup.collected(fleet).entrySet()) {
        add(zip, archive.getKey(), archive.getValue());
      }
      if (shared != null) {
        add(zip, SharedEntry.LIST, shared);
      } else {
        for (Path file : unchanging(fleet)) {
          add(zip, name(fleet, file), file);
        }
      }
      if (packsFiles) {
        byte[] list =
            new PackedFiles(fleet, zip, target, new BackupRoom(FreeSpace.ofFileSystem()))
                .write(progress);
        add(zip, SharedEntry.LIST, out -> out.write(list));
      }
      contents =
          new BackupContents(
              shared == null && !packsFiles ? BackupContents.SINGLE_FILE : BackupContents.FORMAT,
              FleetDirectory.LAYOUT,
              fleet.fleet(),
              createdAt,
              entries,
              ComponentBackup.omitted(fleet));
      contents.check();
      zip.putNextEntry(new ZipEntry(BackupContents.NAME));
      zip.write(Json.write(contents).getBytes(StandardCharsets.UTF_8));
      zip.closeEntry();
    }
    DurableFile.force(target);
    return contents;
  }

  static String describe(FleetDirectory fleet, BackupContents contents, Path file)
      throws IOException {
    return "fleet %s with %s in %s, %d KiB%s%s"
        .formatted(
            fleet.fleet(),
            nodes(fleet.nodeNames().size()),
            file,
            Files.size(file) >> 10,
            BackupContents.components(contents.entries()),
            missing(fleet));
  }

  static String nodes(int count) {
    return count == 1 ? "1 node" : count + " nodes";
  }

  private static String missing(FleetDirectory fleet) {
    return fleet.keysElsewhere().stream()
        .map(key -> "; without %s, which is not in the fleet directory".formatted(name(fleet, key)))
        .collect(Collectors.joining());
  }

  private static String name(FleetDirectory fleet, Path file) {
    return fleet.root().relativize(file).toString();
  }

  /**
   * The archives and the bundles. INVARIANT: listed after the journal is copied, which names such a
   * file only once it is written.
   */
  static List<Path> unchanging(FleetDirectory fleet) throws IOException {
    // Fails if the folder is a link to a disk that is not mounted.
    var _ = fleet.source().toRealPath();
    return Stream.concat(
            FinishedFiles.below(fleet.archives()).stream(),
            ComponentArchives.list(fleet.source()).stream()
                .filter(file -> file.toString().endsWith(BUNDLE)))
        .toList();
  }

  private void add(ZipOutputStream zip, String name, Path file) throws IOException {
    progress.accept("writing %s, %d KiB".formatted(name, Files.size(file) >> 10));
    add(zip, name, out -> Files.copy(file, out));
  }

  private void add(ZipOutputStream zip, String name, Content content) throws IOException {
    BackupContents.checkName(name);
    ZipEntry entry = new ZipEntry(name);
    zip.putNextEntry(entry);
    MessageDigest digest = Digest.sha256();
    content.writeTo(new DigestOutputStream(zip, digest));
    zip.closeEntry();
    entries.add(
        new BackupContents.Entry(name, entry.getSize(), Digest.ofRaw(digest.digest()).hex()));
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new WardenException("%s can't be removed: %s".formatted(file, e), e);
    }
  }
}
