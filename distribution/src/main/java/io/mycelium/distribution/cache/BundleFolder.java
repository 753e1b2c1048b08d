package io.mycelium.distribution.cache;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.ContentLayout;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files of one bundle. A folder appears by one rename and is complete from the moment its crash
 * log is deleted, so that a crash leaves either state, never one between.
 *
 * @param path the folder, named by the root digest
 * @param step called before each change to the disk
 */
record BundleFolder(Path path, DiskStep step) {
  private static final long MAX_INDEX_BYTES = 4L << 20;

  ContentFiles content(ContentLayout layout) {
    return new ContentFiles(path.resolve("content"), layout);
  }

  Path envelope() {
    return path.resolve("envelope");
  }

  /** The crash log; it exists while the bundle is not complete. */
  Path log() {
    return path.resolve("log");
  }

  private Path index() {
    return path.resolve("index");
  }

  private Path pin() {
    return path.resolve("pinned");
  }

  private Path cleanup() {
    return path.resolve("cleanup");
  }

  private Path times() {
    return path.resolve("times");
  }

  boolean exists() {
    return Files.isRegularFile(index());
  }

  boolean isComplete() {
    return exists() && !Files.exists(log());
  }

  boolean isPinned() {
    return Files.exists(pin());
  }

  void pin(boolean pinned) throws IOException {
    if (pinned) {
      writeForced(pin(), new byte[0]);
    } else {
      step.before("unpin");
      Files.deleteIfExists(pin());
    }
    forceFolder(path);
  }

  Optional<Instant> cleanupAt() throws IOException {
    if (!Files.exists(cleanup())) {
      return Optional.empty();
    }
    try {
      return Optional.of(Instant.ofEpochMilli(Long.parseLong(Files.readString(cleanup()).strip())));
    } catch (NumberFormatException e) {
      // A damaged file counts as absent, which can only keep the bundle for longer.
      return Optional.empty();
    }
  }

  void cleanupAt(Optional<Instant> time) throws IOException {
    if (time.isEmpty()) {
      step.before("clear the removal time");
      Files.deleteIfExists(cleanup());
      return;
    }
    AtomicFile.replace(
        cleanup(),
        draft -> {
          writeForced(draft, (time.get().toEpochMilli() + "\n").getBytes(UTF_8));
          step.before("record the removal time");
        });
  }

  /**
   * When a bundle arrived and when it was last used.
   *
   * @param since when the bundle arrived
   * @param lastUsed when the bundle was last used
   */
  record Times(Instant since, Instant lastUsed) {}

  /** Reads the times; if they are missing or damaged, uses the time of the envelope's file. */
  Times readTimes() throws IOException {
    try {
      String[] parts = Files.readString(times()).strip().split(" ", -1);
      return new Times(
          Instant.ofEpochMilli(Long.parseLong(parts[0])),
          Instant.ofEpochMilli(Long.parseLong(parts[1])));
    } catch (NoSuchFileException | NumberFormatException | ArrayIndexOutOfBoundsException e) {
      Instant written = Files.getLastModifiedTime(envelope()).toInstant();
      return new Times(written, written);
    }
  }

  /**
   * Writes the times without forcing them: losing them in a crash affects only the eviction order.
   * Each load does this, so they are overwritten in place; ext4 flushes a file that replaces
   * another.
   */
  void writeTimes(Times both) throws IOException {
    byte[] line =
        (both.since().toEpochMilli() + " " + both.lastUsed().toEpochMilli() + "\n").getBytes(UTF_8);
    step.before("write times");
    try (RandomAccessFile file = new RandomAccessFile(times().toFile(), "rw")) {
      file.write(line);
      file.setLength(line.length);
    }
  }

  /** The hidden folder in which this one is prepared; a start deletes leftover drafts. */
  BundleFolder draft() {
    return new BundleFolder(path.resolveSibling(path.getFileName() + ".new"), step);
  }

  /**
   * Starts a draft of this folder with hard links to other bundles' files, which take no room.
   *
   * @return the files that are links now
   */
  List<Integer> link(ContentLayout layout, Map<Integer, Path> same) throws IOException {
    FileTree.delete(draft().path());
    step.before("create folder");
    Files.createDirectory(draft().path());
    return draft().content(layout).link(same);
  }

  /** Replaces a content file by the draft's version of it. */
  void replace(ContentLayout layout, int file) throws IOException {
    step.before("replace file " + file);
    AtomicFile.rename(draft().content(layout).file(file), content(layout).file(file));
  }

  /** Deletes the draft. */
  void dropDraft() throws IOException {
    step.before("drop the draft");
    FileTree.delete(draft().path());
  }

  /**
   * Completes the draft with an empty log and full-length content files, and renames it into place.
   *
   * @param begun whether a draft with links exists; otherwise one is created
   */
  void create(ContentLayout layout, byte[] signed, Instant now, boolean begun) throws IOException {
    BundleFolder draft = draft();
    if (!begun) {
      link(layout, Map.of());
    }
    draft.writeTimes(new Times(now, now));
    writeForced(draft.envelope(), signed);
    writeForced(draft.log(), new byte[0]);
    writeForced(draft.index(), indexOf(layout));
    step.before("create content");
    draft.content(layout).create();
    forceFolder(draft.path());
    step.before("commit the download");
    AtomicFile.rename(draft.path(), path);
    forceFolder(parent());
  }

  /** Turns a download into a complete bundle. */
  void markComplete() throws IOException {
    step.before("complete");
    Files.delete(log());
    forceFolder(path);
  }

  /** Turns a complete bundle back into a download of which every chunk must be hashed again. */
  void markSuspect(int chunkCount) throws IOException {
    BitSet all = new BitSet();
    all.set(0, chunkCount);
    markSuspect(all);
  }

  /**
   * Turns a complete bundle back into a download in which only these chunks may be intact; they are
   * hashed again.
   */
  void markSuspect(BitSet perhapsGood) throws IOException {
    CrashLog.replace(log(), perhapsGood, step);
    forceFolder(path);
  }

  /** Hides the folder by one rename, then deletes it. */
  void delete() throws IOException {
    Path doomed = path.resolveSibling(path.getFileName() + ".removing");
    FileTree.delete(doomed);
    step.before("move the bundle aside for deletion");
    AtomicFile.rename(path, doomed);
    // INVARIANT: the rename is durable before any file is deleted. Otherwise a bundle without its
    // log and half of its files could reappear after a crash and pass for a complete one.
    forceFolder(parent());
    step.before("delete files");
    FileTree.delete(doomed);
  }

  ContentLayout layout() throws IOException {
    if (Files.size(index()) > MAX_INDEX_BYTES) {
      throw new IOException(
          "%s has %d bytes, the limit is %d"
              .formatted(index(), Files.size(index()), MAX_INDEX_BYTES));
    }
    byte[] all = Files.readAllBytes(index());
    int bodyBytes = all.length - Digest.BYTES;
    if (bodyBytes < 0
        || !Arrays.equals(
            Digest.of(Arrays.copyOf(all, bodyBytes)).bytes(),
            Arrays.copyOfRange(all, bodyBytes, all.length))) {
      throw new IOException("%s is damaged: remove the bundle".formatted(index()));
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(all));
    Digest root = readDigest(in);
    String name = in.readUTF();
    int count = in.readInt();
    List<ContentLayout.Piece> pieces = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      pieces.add(new ContentLayout.Piece(readDigest(in), in.readInt()));
    }
    int fileCount = in.readInt();
    List<Long> files = new ArrayList<>(fileCount);
    for (int i = 0; i < fileCount; i++) {
      files.add(in.readLong());
    }
    return ContentLayout.of(root, name, pieces, files);
  }

  private static byte[] indexOf(ContentLayout layout) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.write(layout.root().bytes());
    out.writeUTF(layout.name());
    out.writeInt(layout.chunkCount());
    for (ContentLayout.Span span : layout.spans()) {
      out.write(span.digest().bytes());
      out.writeInt(span.lengthBytes());
    }
    out.writeInt(layout.files().size());
    for (long file : layout.files()) {
      out.writeLong(file);
    }
    out.write(Digest.of(bytes.toByteArray()).bytes());
    return bytes.toByteArray();
  }

  private static Digest readDigest(DataInputStream in) throws IOException {
    byte[] bytes = new byte[Digest.BYTES];
    in.readFully(bytes);
    return Digest.ofRaw(bytes);
  }

  private Path parent() {
    return path.toAbsolutePath().resolveSibling("");
  }

  private void writeForced(Path file, byte[] bytes) throws IOException {
    step.before("write " + file.getFileName());
    DurableFile.write(file, bytes);
  }

  private void forceFolder(Path folder) throws IOException {
    step.before("force " + folder.getFileName());
    DurableFile.force(folder);
  }

  /** The total length of the folder's files. */
  long fileBytes() throws IOException {
    long bytes = 0;
    try (Stream<Path> files = Files.walk(path)) {
      for (Path each : files.filter(Files::isRegularFile).toList()) {
        bytes += Files.size(each);
      }
    }
    return bytes;
  }
}
