package io.mycelium.machine.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Packs the stored files into a backup in one file. That file then contains its own {@link
 * SharedFolder}, with one copy for all nodes.
 */
public final class PackedFiles {
  /** The index of a zip file is in the heap of the warden. */
  private static final int MAX_FILES = 200_000;

  /** The entry that names the files of which no node had an intact copy. */
  private static final String DAMAGED = "damaged.txt";

  private static final String WAYS_OUT =
      "use 'mycelium backup-schedule set FOLDER', or leave the files of tasks out with --no-files";

  private final FleetDirectory fleet;
  private final ZipOutputStream zip;
  private final Path target;
  private final BackupRoom room;
  private final Map<Digest, Long> sizes = new HashMap<>();
  private final Map<Digest, Path> damaged = new LinkedHashMap<>();
  private final ByteArrayOutputStream list = new ByteArrayOutputStream();

  PackedFiles(FleetDirectory fleet, ZipOutputStream zip, Path target, BackupRoom room) {
    this.fleet = fleet;
    this.zip = zip;
    this.target = target;
    this.room = room;
  }

  /** Writes the files, and returns their {@link SharedEntry#LIST}. */
  byte[] write(Consumer<String> progress) throws IOException {
    // Large files are mostly compressed already.
    zip.setLevel(Deflater.NO_COMPRESSION);
    zip.putNextEntry(new ZipEntry(SharedFolder.FOLDER + "/"));
    SharedCopy.forEachStored(
        fleet,
        (file, digest) -> {
          progress.accept("writing the files of tasks, %d so far".formatted(sizes.size()));
          try {
            add(file, digest);
          } catch (NoSuchFileException e) {
            // A file may expire, or be erased, during the backup.
            if (Files.exists(file)) {
              throw e;
            }
          }
        });
    damaged.keySet().removeAll(sizes.keySet());
    if (!damaged.isEmpty()) {
      zip.putNextEntry(new ZipEntry(DAMAGED));
      zip.write(SharedCopy.damage(damaged.values()).getBytes(UTF_8));
    }
    zip.closeEntry();
    zip.setLevel(Deflater.BEST_SPEED);
    return list.toByteArray();
  }

  private void add(Path file, Digest digest) throws IOException {
    long modifiedMs = Files.getLastModifiedTime(file).toMillis();
    if (!sizes.containsKey(digest)) {
      pack(file, digest);
    }
    Long bytes = sizes.get(digest);
    if (bytes != null) {
      String name = fleet.root().relativize(file).toString();
      list.writeBytes(new SharedEntry(digest, bytes, modifiedMs, name).line().getBytes(UTF_8));
    }
  }

  private void pack(Path file, Digest digest) throws IOException {
    if (sizes.size() >= MAX_FILES) {
      throw new WardenException(
          "a backup in one file holds at most %d files of tasks; %s"
              .formatted(MAX_FILES, WAYS_OUT));
    }
    room.require(target, Files.size(file), "choose another disk, " + WAYS_OUT);
    try (InputStream in = Files.newInputStream(file)) {
      // An entry can't be taken back, and another node may have an intact copy.
      if (SharedCopy.holds(file, digest)) {
        zip.putNextEntry(new ZipEntry(SharedFolder.in(Path.of("")).path(digest).toString()));
        sizes.put(digest, in.transferTo(zip));
      } else if (Files.exists(file)) {
        damaged.put(digest, file);
      }
    }
  }

  /** The stored files that a backup lacks, although it was to have them. */
  public static Optional<String> omission(Path backup) throws IOException {
    try (ZipFile zip = new ZipFile(backup.toFile())) {
      // COMPAT(0.6): only a warden of 0.4.0 leaves out the list.
      if (zip.getEntry(SharedEntry.LIST) == null) {
        return Optional.of(
            "the inputs, outputs and logs of tasks, since the warden is of an older version: add --no-files, or repeat the backup after 'mycelium restart'");
      }
      ZipEntry damaged = zip.getEntry(DAMAGED);
      return damaged == null
          ? Optional.empty()
          : Optional.of(new String(zip.getInputStream(damaged).readAllBytes(), UTF_8));
    }
  }
}
