package io.mycelium.machine.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.PrivateFiles;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * The folder with the scheduled backups of one machine. They are numbered, so no clock decides
 * which is the oldest. Only files with the names that this class gives are ever deleted.
 *
 * @param fleet the id of the fleet
 */
public record BackupFolder(Path path, String fleet) {
  private static final String INCOMPLETE = "-incomplete";
  private static final String FOR_KEYS = "-keys";
  private static final Pattern NUMBERED =
      Pattern.compile(
          "(\\d{6,18})-\\d{8}T\\d{6}Z(" + FOR_KEYS + ")?(" + INCOMPLETE + ")?\\.backup");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** The backup that is being written. */
  Path draft() {
    return path.resolve("unfinished");
  }

  /** The newest backup that has failed its check, until a later one passes. */
  Path unverified() {
    return path.resolve("unverified.backup");
  }

  private Path ownerFile() {
    return path.resolve("owner.json");
  }

  /** The directory that writes here; empty if none does, or the disk is not mounted. */
  Optional<BackupRuns.Owner> owner() {
    return PrivateFiles.read(ownerFile(), BackupRuns.Owner.class);
  }

  void claim(BackupRuns.Owner owner) {
    PrivateFiles.write(ownerFile(), owner);
  }

  /** The numbered backups, the newest first. */
  public List<Path> backups() {
    return ComponentArchives.list(path).stream()
        .filter(file -> number(file) > 0 && ComponentArchives.isFile(file))
        .sorted(Comparator.comparingLong(BackupFolder::number).reversed())
        .toList();
  }

  /** Whether a backup has been written without files that it should have. */
  private static boolean isIncomplete(Path file) {
    return file.toString().endsWith(INCOMPLETE + ".backup");
  }

  /** Marks a written backup in the comment of its zip file, which goes with every copy. */
  public static void markIncomplete(Path file) {
    byte[] comment = INCOMPLETE.getBytes(StandardCharsets.US_ASCII);
    try (FileChannel zip =
        FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      // A zip file ends with the length of its comment. It stays readable between these writes.
      long end = zip.size();
      var _ = zip.write(ByteBuffer.wrap(comment), end);
      zip.force(true);
      var _ = zip.write(ByteBuffer.wrap(new byte[] {(byte) comment.length}), end - Short.BYTES);
      zip.force(true);
    } catch (IOException e) {
      throw new WardenException(
          "%s is incomplete, and can't be marked so: %s".formatted(file, e), e);
    }
  }

  /** Whether a backup is incomplete by its name or its mark. */
  static boolean isMarkedIncomplete(Path file) throws IOException {
    try (ZipFile zip = new ZipFile(file.toFile())) {
      return isIncomplete(file) || INCOMPLETE.equals(zip.getComment());
    }
  }

  /** The backups that may be the newest: the last numbered one, and all with other names. */
  List<Path> candidates() {
    return Stream.concat(
            backups().stream().limit(1),
            ComponentArchives.list(path).stream()
                .filter(file -> file.toString().endsWith(".backup") && Files.isRegularFile(file))
                .filter(file -> number(file) == 0))
        .toList();
  }

  private static long number(Path file) {
    Matcher name = NUMBERED.matcher(String.valueOf(file.getFileName()));
    return name.matches() ? Long.parseLong(name.group(1)) : 0;
  }

  long nextNumber() {
    return backups().stream().mapToLong(BackupFolder::number).findFirst().orElse(0) + 1;
  }

  /** Makes the draft the newest backup; {@code forKeys} if only a new key has made it due. */
  Path commit(Instant time, boolean forKeys, boolean complete) throws IOException {
    Path file =
        path.resolve(
            String.format(
                Locale.ROOT,
                "%06d-%s%s%s.backup",
                nextNumber(),
                TIME.format(time),
                forKeys ? FOR_KEYS : "",
                complete ? "" : INCOMPLETE));
    AtomicFile.rename(draft(), file);
    DurableFile.force(path);
    Files.deleteIfExists(unverified());
    return file;
  }

  /**
   * Deletes the backups behind the newest {@code keep} readable ones, except the newest complete
   * one; returns whether there were any. Those for new keys are counted apart, so that they
   * displace only each other.
   */
  boolean prune(int keep) throws IOException {
    int kept = 0;
    int keptForKeys = 0;
    boolean hasComplete = false;
    boolean pruned = false;
    for (Path file : backups()) {
      Optional<String> of = fleetOf(file);
      boolean good = of.filter(fleet::equals).isPresent();
      boolean complete = good && !isIncomplete(file);
      boolean forKeys = String.valueOf(file.getFileName()).contains(FOR_KEYS);
      boolean isRecent = kept < keep && (!forKeys || keptForKeys < keep);
      if (isRecent || (complete && !hasComplete)) {
        kept += good && !forKeys ? 1 : 0;
        keptForKeys += good && forKeys ? 1 : 0;
        hasComplete |= complete;
      } else if (good || of.isEmpty()) {
        Files.delete(file);
        pruned = true;
      }
    }
    return pruned;
  }

  /** Deletes the shared files that no backup here needs, also none that the operator renamed. */
  void sweep() throws IOException {
    // INVARIANT: first, so that no deleted backup returns without its files after a power loss.
    DurableFile.force(path);
    List<Path> all = new ArrayList<>();
    for (Path file : ComponentArchives.list(path)) {
      if (Files.isRegularFile(file) && fleetOf(file).isPresent()) {
        all.add(file);
      }
    }
    SharedFolder.in(path).keepOnly(all);
  }

  /** The fleet of a backup; empty for another or a damaged file. */
  private static Optional<String> fleetOf(Path file) throws IOException {
    try (ZipFile zip = new ZipFile(file.toFile())) {
      Optional<BackupContents> contents = BackupContents.of(zip);
      if (contents.filter(each -> each.format() > BackupContents.FORMAT).isPresent()) {
        throw new WardenException(
            "a newer version has written %s; upgrade, or set the schedule with another folder"
                .formatted(file));
      }
      return contents.map(BackupContents::fleet);
    } catch (ZipException | EOFException | JsonProcessingException _) {
      return Optional.empty();
    }
  }
}
