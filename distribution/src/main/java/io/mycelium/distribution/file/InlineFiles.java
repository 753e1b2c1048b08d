package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads and stores the files that are small enough to travel inside of messages, in groups. */
public final class InlineFiles {
  /** The largest such file, which is as large as the input of a task. */
  public static final int MAX_BYTES = 64 << 10;

  private static final int MAX_GROUP_BYTES = 256 << 10;
  private static final int MAX_GROUP_FILES = 256;

  private static final Set<StandardOpenOption> NEW =
      Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  static final FileAttribute<Set<PosixFilePermission>> READ_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r--r--r--"));

  private InlineFiles() {}

  /** Whether a file is small enough. */
  public static boolean fits(StoredFile file) {
    return file.sizeBytes() <= MAX_BYTES;
  }

  /** The digest and size of this content. */
  public static StoredFile identify(byte[] content) {
    return new StoredFile(Digest.of(content), content.length);
  }

  /** The files that fit, in their order, as groups for one message each. */
  public static List<List<StoredFile>> groups(Collection<StoredFile> files) {
    List<List<StoredFile>> groups = new ArrayList<>();
    long bytes = 0;
    for (StoredFile file : files.stream().filter(InlineFiles::fits).toList()) {
      bytes += file.sizeBytes();
      if (groups.isEmpty()
          || bytes > MAX_GROUP_BYTES
          || groups.getLast().size() == MAX_GROUP_FILES) {
        groups.add(new ArrayList<>());
        bytes = file.sizeBytes();
      }
      groups.getLast().add(file);
    }
    return groups;
  }

  /** The verified content of a file that fits; empty if the folder has no readable, sound copy. */
  public static Optional<byte[]> read(FileFolder folder, StoredFile file) {
    Path path = folder.path(file.digest());
    if (!fits(file) || !Files.exists(path)) {
      return Optional.empty();
    }
    try {
      return read(path, file.sizeBytes()).filter(content -> identify(content).equals(file));
    } catch (IOException _) {
      // Callers then use the transfer of a single file, which reports the failure.
      return Optional.empty();
    }
  }

  /** The content of a file that fits and has this size. Follows no symbolic link. */
  static Optional<byte[]> read(Path file, long sizeBytes) throws IOException {
    if (sizeBytes > MAX_BYTES) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      return Optional.of(in.readNBytes((int) sizeBytes + 1))
          .filter(bytes -> bytes.length == sizeBytes);
    }
  }

  /** Stores or renews these contents, forces them to disk together, and returns each file once. */
  public static List<StoredFile> store(
      FileFolder folder, List<byte[]> contents, Function<StoredFile, FileCopy> times) {
    Map<StoredFile, byte[]> files = new LinkedHashMap<>();
    contents.forEach(content -> files.put(identify(content), content));
    store(folder, files, times);
    return List.copyOf(files.keySet());
  }

  /** The same for contents that the caller has verified, each of at most one chunk. */
  public static void store(
      FileFolder folder, Map<StoredFile, byte[]> contents, Function<StoredFile, FileCopy> times) {
    try {
      write(folder, renew(folder, contents, times), times);
    } catch (IOException e) {
      throw FileStoreException.io("store small files", e);
    }
  }

  /** Renews the sound copies that the folder has, and returns the other contents. */
  private static Map<StoredFile, byte[]> renew(
      FileFolder folder, Map<StoredFile, byte[]> contents, Function<StoredFile, FileCopy> times) {
    Map<StoredFile, byte[]> missing = new HashMap<>(contents);
    missing
        .keySet()
        .removeIf(
            file ->
                !folder.isUnreadable(file.digest())
                    && read(folder, file).isPresent()
                    && folder.merge(times.apply(file)).isPresent());
    return missing;
  }

  /** Stores outputs as new. A renewed copy is forced too, for its times and its name. */
  static void add(FileFolder folder, Map<StoredFile, byte[]> contents) throws IOException {
    Map<StoredFile, byte[]> missing;
    try (FolderForce disk = folder.forceOf(contents.size())) {
      missing = renew(folder, contents, folder::newCopy);
      List<Path> renewed =
          contents.keySet().stream()
              .filter(file -> file.sizeBytes() > 0 && !missing.containsKey(file))
              .map(file -> folder.path(file.digest()))
              .flatMap(path -> Stream.of(path, path.resolveSibling("")))
              .distinct()
              .toList();
      if (!renewed.isEmpty()) {
        folder.force(renewed, disk);
      }
    }
    write(folder, missing, folder::newCopy);
  }

  private static void write(
      FileFolder folder, Map<StoredFile, byte[]> contents, Function<StoredFile, FileCopy> times)
      throws IOException {
    List<StoredFile> files =
        contents.keySet().stream().filter(file -> file.sizeBytes() > 0).toList();
    if (files.isEmpty()) {
      return;
    }
    long bytes =
        files.size() == 1
            ? files.getFirst().sizeBytes()
            : files.stream().mapToLong(file -> FileQuota.blocks(file.sizeBytes())).sum();
    List<FileFolder.Verified> drafts = new ArrayList<>();
    try (FileQuota.Room _ = folder.reserve(files.size(), bytes, 0);
        FolderForce disk = folder.forceOf(files.size())) {
      for (StoredFile file : files) {
        Path draft = folder.newDraft();
        drafts.add(new FileFolder.Verified(draft, times.apply(file), ChunkHash.Lists.NONE));
        try (OutputStream out = Channels.newOutputStream(FileChannel.open(draft, NEW, READ_ONLY))) {
          out.write(Objects.requireNonNull(contents.get(file)));
        }
      }
      folder.commit(drafts, disk);
    } catch (IOException | RuntimeException e) {
      for (FileFolder.Verified left : drafts) {
        Files.deleteIfExists(left.draft());
      }
      throw e;
    }
  }
}
