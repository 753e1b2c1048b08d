package io.mycelium.machine.backup;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder {@code shared} beside scheduled backups. It holds each file that never changes once
 * for all of them, as {@code XX/DIGEST}. A file has its name only when it is whole and on disk.
 */
record SharedFolder(Path root) {
  static final String FOLDER = "shared";

  private static final Pattern NAME = Pattern.compile("([0-9a-f]{2})/\\1[0-9a-f]{62}");
  private static final int KEY_DIGITS = 16;

  /**
   * A file that was copied or hashed has its modification time rounded down to a multiple of this.
   * A later write therefore shows without an index, and whatever the clocks say.
   */
  private static final long CHECKED_MULTIPLE_MS = 10_000_000;

  /** The folder that belongs to the backups in a folder. */
  static SharedFolder in(Path folder) {
    return new SharedFolder(folder.resolve(FOLDER));
  }

  /** The folder inside of a backup, if it has one, and else the one beside it. */
  static SharedFolder of(Path backup, FileSystem content) throws IOException {
    SharedFolder inside = in(content.getPath("/"));
    return Files.isDirectory(inside.root) ? inside : in(backup.toRealPath().resolveSibling(""));
  }

  Path path(Digest digest) {
    return root.resolve(digest.hex().substring(0, 2)).resolve(digest.hex());
  }

  private Path draft() {
    return root.resolve("unfinished");
  }

  /** Whether the file is there in its size. */
  boolean has(SharedEntry entry) throws IOException {
    return Files.isRegularFile(path(entry.digest()))
        && Files.size(path(entry.digest())) == entry.bytes();
  }

  /** Whether the file is intact; it is hashed if that is asked for, or if it was written to. */
  boolean check(SharedEntry entry, boolean hash) throws IOException {
    Path file = path(entry.digest());
    if (!hash && has(entry) && modifiedMs(file) % CHECKED_MULTIPLE_MS == 0) {
      return true;
    }
    boolean intact = read(entry, OutputStream.nullOutputStream());
    if (intact) {
      markChecked(file);
    }
    return intact;
  }

  /** On a file system that refuses this, each backup hashes the file. */
  private static void markChecked(Path file) throws IOException {
    long modifiedMs = modifiedMs(file);
    if (modifiedMs > 0 && modifiedMs % CHECKED_MULTIPLE_MS != 0) {
      var _ = file.toFile().setLastModified(modifiedMs - modifiedMs % CHECKED_MULTIPLE_MS);
    }
  }

  private static long modifiedMs(Path file) throws IOException {
    return Files.getLastModifiedTime(file).toMillis();
  }

  /** Writes a file's content to a stream; false if the file is missing or damaged. */
  boolean read(SharedEntry entry, OutputStream out) throws IOException {
    return has(entry) && copy(path(entry.digest()), out).equals(entry.digest());
  }

  /** Copies a file into the folder, unless it has another digest than the expected one. */
  Digest add(Path file, @Nullable Digest expected) throws IOException {
    createPrivate(root);
    Files.deleteIfExists(draft());
    Digest digest;
    try (OutputStream out =
        Files.newOutputStream(Files.createFile(draft(), DurableFile.OWNER_ONLY))) {
      digest = copy(file, out);
    }
    if (expected == null || expected.equals(digest)) {
      DurableFile.force(draft());
      createPrivate(path(digest).resolveSibling(""));
      AtomicFile.rename(draft(), path(digest));
      markChecked(path(digest));
    }
    return digest;
  }

  /** Makes a folder, but not its parents, which are missing if their disk is not mounted. */
  static void createPrivate(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      Files.createDirectory(
          folder,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
  }

  /** Writes a file to a stream, and returns its digest. */
  static Digest copy(Path file, OutputStream out) throws IOException {
    MessageDigest digest = Digest.sha256();
    Files.copy(file, new DigestOutputStream(out, digest));
    return Digest.ofRaw(digest.digest());
  }

  /** Makes the names of all files survive a power loss. */
  void force() throws IOException {
    if (Files.isDirectory(root)) {
      DurableFile.forceAll(Stream.concat(groups().stream(), Stream.of(root)).toList());
    }
  }

  private List<Path> groups() {
    return ComponentArchives.list(root).stream()
        .filter(group -> String.valueOf(group.getFileName()).matches("[0-9a-f]{2}"))
        .toList();
  }

  /** Deletes the files that none of these backups names, and leaves those with other names. */
  void keepOnly(List<Path> backups) throws IOException {
    // Eight bytes of each digest keep the memory small; a collision only keeps a file.
    long[] needed = new long[0];
    for (Path backup : backups) {
      LongStream.Builder more = LongStream.builder();
      long[] known = needed;
      SharedEntry.forEach(
          backup,
          entry -> {
            if (Arrays.binarySearch(known, key(entry.digest().hex())) < 0) {
              more.add(key(entry.digest().hex()));
            }
          });
      needed = LongStream.concat(LongStream.of(known), more.build()).sorted().toArray();
    }
    Files.deleteIfExists(draft());
    for (Path group : groups()) {
      for (Path file : ComponentArchives.list(group)) {
        if (NAME.matcher(root.relativize(file).toString()).matches()
            && Arrays.binarySearch(needed, key(String.valueOf(file.getFileName()))) < 0) {
          Files.delete(file);
        }
      }
    }
  }

  /** The first eight bytes of a digest. */
  static long key(String hex) {
    return HexFormat.fromHexDigitsToLong(hex, 0, KEY_DIGITS);
  }
}
