package io.mycelium.machine.backup;

import io.mycelium.audit.proof.CheckpointFile;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.journal.RestoreHold;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** Restores a fleet directory from a backup. A refused backup leaves nothing behind. */
public final class FleetRestore {
  private static final int BUFFER_BYTES = 64 * 1024;
  private static final Set<StandardOpenOption> NEW_FILE =
      EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private final Path staging;
  private final Consumer<String> progress;

  private FleetRestore(Path staging, Consumer<String> progress) {
    this.staging = staging;
    this.progress = progress;
  }

  /**
   * Restores a backup into a directory that is empty or not there.
   *
   * @return a description of the restored fleet
   */
  public static String into(Path backup, Path root, Consumer<String> progress) {
    return into(backup, root, SharedRestore.ALL, progress).in(root);
  }

  /**
   * The description of a restored fleet.
   *
   * @param fleet its id, nodes and time
   * @param components clauses on the files of components that it has and lacks
   * @param shared clauses on the shared files that it has and lacks
   */
  public record Restored(String fleet, String components, String shared) {
    /** The description with the fleet's new directory. */
    public String in(Path root) {
      return fleet
          + " in "
          + root
          + components
          + shared
          + BackupPlan.read(root).map(plan -> "; " + BackupHealth.paused(plan)).orElse("");
    }
  }

  /** The same with a choice of the shared files. */
  public static Restored into(
      Path backup, Path root, SharedRestore shared, Consumer<String> progress) {
    try (RestoreTarget target = RestoreTarget.claim(root)) {
      Restored restored = into(backup, target, shared, progress);
      target.finish();
      return restored;
    } catch (IOException e) {
      throw new WardenException("%s can't be restored to %s: %s".formatted(backup, root, e), e);
    }
  }

  /** The same for a caller that has further steps to take before it finishes the target. */
  public static Restored into(
      Path backup, RestoreTarget target, SharedRestore shared, Consumer<String> progress)
      throws IOException {
    try (ZipFile zip = open(backup)) {
      BackupContents contents = contents(zip);
      Path staging = target.newStaging();
      String restored = new FleetRestore(staging, progress).fill(zip, contents);
      String files;
      try (FileSystem content = FileSystems.newFileSystem(backup)) {
        files = shared.apply(SharedFolder.of(backup, content), staging, progress);
      }
      LastBackup.record(staging, Instant.parse(contents.createdAt()), backup);
      target.moveIn(staging);
      return new Restored(
          restored, BackupContents.components(contents.entries()) + contents.omissions(), files);
    } catch (WardenException | IllegalStateException e) {
      throw new WardenException("%s can't be restored: %s".formatted(backup, e.getMessage()), e);
    }
  }

  /** The checked index of a backup. */
  static BackupContents contents(Path backup) throws IOException {
    try (ZipFile zip = open(backup)) {
      return contents(zip);
    }
  }

  private static ZipFile open(Path backup) throws IOException {
    if (!Files.isRegularFile(backup)) {
      throw new WardenException("there is no such file");
    }
    try {
      return new ZipFile(backup.toFile());
    } catch (ZipException e) {
      throw new WardenException("it is not a backup, or it is incomplete: " + e.getMessage(), e);
    }
  }

  private static BackupContents contents(ZipFile zip) throws IOException {
    BackupContents contents =
        BackupContents.of(zip)
            .orElseThrow(
                () ->
                    new WardenException(
                        "it is not a backup: it contains no " + BackupContents.NAME));
    contents.check();
    return contents;
  }

  private String fill(ZipFile zip, BackupContents contents) throws IOException {
    long done = 0;
    for (BackupContents.Entry entry : contents.entries()) {
      progress.accept(
          "%d of %d KiB, %s".formatted(done >> 10, contents.bytes() >> 10, entry.name()));
      extract(zip, entry);
      done += entry.bytes();
    }
    progress.accept("opening the journal");
    Path journal = staging.resolve(BackupContents.JOURNAL);
    JournalServer.restore(journal, staging.resolve("journal"));
    Files.delete(journal);
    try (JournalServer server = JournalServer.start(staging.resolve("journal"), 0);
        JournalStore store = JournalStores.open(server.connectionFile())) {
      new RestoreHold(store.records()).begin();
    }
    PrivateFiles.createDirectories(staging.resolve(BackupContents.SOURCE));
    FleetDirectory fleet =
        FleetDirectory.open(staging)
            .filter(each -> each.fleet().equals(contents.fleet()))
            .orElseThrow(
                () -> new WardenException("it does not belong to fleet " + contents.fleet()));
    fleet.markHeld(true);
    // Each key and certificate is read once, so that a damaged one is found now.
    int nodes = fleet.nodeIds().size();
    for (String node : fleet.nodeNames()) {
      CheckpointFile.recordRestore(fleet.node(node), InstantSource.system().instant());
    }
    return "fleet %s with %s, as it was at %s"
        .formatted(contents.fleet(), FleetBackup.nodes(nodes), contents.createdAt());
  }

  private void extract(ZipFile zip, BackupContents.Entry entry) throws IOException {
    Path target = staging.resolve(entry.name()).normalize();
    if (!target.startsWith(staging)) {
      throw new WardenException("entry '%s' points outside the directory".formatted(entry.name()));
    }
    ZipEntry stored = zip.getEntry(entry.name());
    if (stored == null) {
      throw new WardenException("entry '%s' is missing".formatted(entry.name()));
    }
    PrivateFiles.createDirectories(target.resolveSibling(""));
    MessageDigest digest = Digest.sha256();
    long bytes;
    try (InputStream in = zip.getInputStream(stored);
        FileChannel channel = FileChannel.open(target, NEW_FILE, OWNER_ONLY);
        OutputStream out = new DigestOutputStream(Channels.newOutputStream(channel), digest)) {
      bytes = copy(in, out, entry.bytes());
      channel.force(true);
    }
    String sha256 = Digest.ofRaw(digest.digest()).hex();
    if (bytes != entry.bytes() || !sha256.equals(entry.sha256())) {
      throw new WardenException(
          "entry '%s' is damaged: expected %d bytes with digest %s, found %s"
              .formatted(entry.name(), entry.bytes(), entry.sha256(), sha256));
    }
  }

  /** Copies, and stops just past the limit: an entry may unpack to more than its declared size. */
  private static long copy(InputStream in, OutputStream out, long limit) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long copied = 0;
    for (int n = in.read(buffer); n >= 0 && copied <= limit; n = in.read(buffer)) {
      out.write(buffer, 0, n);
      copied += n;
    }
    return copied;
  }
}
