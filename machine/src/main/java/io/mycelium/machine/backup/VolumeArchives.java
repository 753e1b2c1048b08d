package io.mycelium.machine.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.machine.identity.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * The volumes of a resident's image, {@code COMPONENT@RESIDENT} beside the state folders, as a zip
 * file. The program knows nothing of backups, so it gets back the files of one instant, in place.
 * An entry's comment is {@code link}, or its permissions and its modification time.
 */
final class VolumeArchives {
  private static final int TRIES = 5;
  private static final String LINK = "link";

  /** A copy leaves this much of the disk to the journal. */
  private static final long RESERVE_BYTES = 256L << 20;

  /** No component has this name. */
  private static final String DRAFT = "@restored";

  private VolumeArchives() {}

  /** The component of a folder of volumes; empty for the name of any other data folder. */
  static Optional<String> componentOf(String folder) {
    int at = folder.indexOf('@');
    return at > 0 ? Optional.of(folder.substring(0, at)) : Optional.empty();
  }

  /** Packs a folder that may be in use; false if no two readings of it were the same. */
  static boolean pack(Path folder, Path archive) throws IOException {
    for (int tries = 0; tries < TRIES; tries++) {
      try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(archive))) {
        requireRoom(folder, archive);
        long first = write(folder, out);
        if (first == write(folder, OutputStream.nullOutputStream())) {
          return true;
        }
      } catch (NoSuchFileException _) {
        // The resident has deleted a file that was listed.
      }
    }
    return false;
  }

  private static void requireRoom(Path folder, Path archive) throws IOException {
    AtomicLong neededBytes = new AtomicLong(RESERVE_BYTES);
    new DataFolder(folder, ".")
        .walk((_, _, _, attributes) -> neededBytes.addAndGet(attributes.size()));
    long freeBytes = Files.getFileStore(archive).getUsableSpace();
    if (neededBytes.get() > freeBytes) {
      throw new IOException(
          "that needs %d MiB of free space on the fleet directory's disk, which has %d MiB"
              .formatted(neededBytes.get() >> 20, freeBytes >> 20));
    }
  }

  /** Returns the archive's checksum. Times alone would miss the writes to a mapped file. */
  private static long write(Path folder, OutputStream out) throws IOException {
    CRC32C checksum = new CRC32C();
    try (ZipOutputStream zip = new ZipOutputStream(new CheckedOutputStream(out, checksum))) {
      // The backup compresses it, and a quick reading meets fewer changes.
      zip.setLevel(Deflater.NO_COMPRESSION);
      new DataFolder(folder, ".")
          .walk(
              (parent, name, path, is) -> {
                if (!is.isOther()) {
                  zip.putNextEntry(entry(path, is));
                }
                if (is.isRegularFile()) {
                  DataFolder.copy(parent, name, zip);
                } else if (is.isSymbolicLink()) {
                  Path target = Files.readSymbolicLink(folder.resolve(path));
                  zip.write(DataFolder.encodable(target).getBytes(UTF_8));
                }
              });
    }
    return checksum.getValue();
  }

  private static ZipEntry entry(Path path, PosixFileAttributes is) throws IOException {
    ZipEntry entry = new ZipEntry(DataFolder.encodable(path) + (is.isDirectory() ? "/" : ""));
    entry.setLastModifiedTime(is.lastModifiedTime());
    String mode = PosixFilePermissions.toString(is.permissions());
    entry.setComment(is.isSymbolicLink() ? LINK : mode + " " + is.lastModifiedTime().toInstant());
    return entry;
  }

  /** Creates the folder, whole or not at all. One that the operator has filled stays. */
  static void unpack(Path archive, Path folder) throws IOException {
    if (!ComponentArchives.list(folder).isEmpty()) {
      return;
    }
    Path draft = folder.resolveSibling(DRAFT).normalize();
    FileTree.delete(draft);
    PrivateFiles.createDirectories(draft);
    Map<Path, Path> links = new LinkedHashMap<>();
    Map<Path, String[]> attributes = new LinkedHashMap<>();
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        Path file = ComponentArchives.placeOf(entry, draft);
        try (InputStream in = zip.getInputStream(entry)) {
          if (entry.getComment().equals(LINK)) {
            links.put(file, Path.of(new String(in.readAllBytes(), UTF_8)));
            continue;
          }
          if (entry.isDirectory()) {
            Files.createDirectories(file);
          } else {
            Files.copy(in, file);
          }
          attributes.put(file, entry.getComment().split(" ", 2));
        }
      }
    }
    // INVARIANT: links come last, so that nothing is written through one.
    for (Map.Entry<Path, Path> link : links.entrySet()) {
      Files.createSymbolicLink(link.getKey(), link.getValue());
    }
    List<Path> written = new ArrayList<>(attributes.keySet());
    written.add(draft);
    DurableFile.forceAll(written);
    // A folder follows its content, so it may now become read-only.
    for (Map.Entry<Path, String[]> each : attributes.entrySet()) {
      Files.setLastModifiedTime(each.getKey(), FileTime.from(Instant.parse(each.getValue()[1])));
      Files.setPosixFilePermissions(
          each.getKey(), PosixFilePermissions.fromString(each.getValue()[0]));
    }
    AtomicFile.rename(draft, folder);
    DurableFile.force(folder.resolveSibling(""));
  }
}
