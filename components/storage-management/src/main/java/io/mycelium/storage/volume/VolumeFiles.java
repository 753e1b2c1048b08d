package io.mycelium.storage.volume;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mycelium.api.ComponentLog;
import io.mycelium.api.Directory;
import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.support.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * This node's copies of volumes: for each id a sparse file with the content and a {@link Label}.
 * Its monitor is held while a file is judged and then changed.
 */
public final class VolumeFiles {
  /** Stays free for logs, since a node starts no task of a component that is over its quota. */
  private static final long RESERVE_BYTES = 15L * Sizes.MIB / 2;

  private final Directory data;
  private final NodeId node;
  private final ComponentLog log;
  private final Path folder;

  /** Keeps the files in a folder of the data directory. */
  public VolumeFiles(Directory data, NodeId node, ComponentLog log) throws IOException {
    this.data = data;
    this.node = node;
    this.log = log;
    this.folder = Files.createDirectories(data.path().toAbsolutePath().resolve("volumes"));
  }

  /** The file of an id. */
  public Path of(String id) {
    return path(id, "raw");
  }

  Path path(String id, String ending) {
    return folder.resolve(id + "." + ending);
  }

  /** The largest new volume that fits. The quota counts whole files, the disk written blocks. */
  public long freeBytes() {
    long free = Math.max(0, unusedBytes() - RESERVE_BYTES);
    return Math.max(0, free - Checksums.fileBytes(free)) / Sizes.MIB * Sizes.MIB;
  }

  /** The checksums of a copy that is already there may take half of the reserve. */
  long freeBytesForChecksums() {
    return unusedBytes() - RESERVE_BYTES / 2;
  }

  private long unusedBytes() {
    try {
      return Math.min(data.freeBytes(), Files.getFileStore(folder).getUsableSpace());
    } catch (IOException e) {
      throw failure(e);
    }
  }

  boolean hasInDataDirectory(String name) {
    return Files.exists(data.path().resolve(name));
  }

  ComponentLog log() {
    return log;
  }

  /** The checksums of the copies. */
  public ChecksumFiles checksums() {
    return new ChecksumFiles(this);
  }

  /** Throws unless this many more bytes fit. */
  public void requireRoom(long bytes) {
    if (bytes > 0 && bytes > freeBytes()) {
      throw noRoom(freeBytes(), Sizes.text(bytes));
    }
  }

  VolumeException noRoom(long free, String needed) {
    return new VolumeException(
        Reason.NO_SPACE,
        "node %s has room for %s, not %s; delete volumes or snapshots, free its disk, or raise the quota in mycelium.storage.components; the files *.aside and *.replaced in %s can go once their volume's content is known to be good"
            .formatted(node, Sizes.text(free), needed, folder));
  }

  /** The label of a file that can be served; throws otherwise. */
  public Label usable(VolumeRecord volume) {
    Label label = whole(volume);
    if (label.generation() < volume.copies().history().floor()) {
      throw fault(
          volume,
          label.generation() == Label.INCOMPLETE
              ? "is incomplete"
              : label.generation() == 0
                  ? "has no label, as after use by CSI"
                  : "is older than the last recorded write");
    }
    requireLostBlocksMarked(volume);
    return label;
  }

  /** Throws if the volume has lost blocks, and this copy can't tell them from the others. */
  public void requireLostBlocksMarked(VolumeRecord volume) {
    if (!volume.copies().damage().lost().isEmpty() && !checksums().exist(volume.id())) {
      throw VolumeException.unavailable(
          "the copy of %s on node %s has lost blocks and no checksums; run 'mycelium volume recover' with --from-snapshot NAME, or with --from NODE --accept-damage"
              .formatted(volume.name(), node));
    }
  }

  /** The label of a file that is a whole copy of the volume, of any age; throws otherwise. */
  public synchronized Label whole(VolumeRecord volume) {
    long length = length(volume.id());
    if (length < 0) {
      throw fault(volume, "is missing");
    }
    // A read that meets the daemon's write of the label may see parts of both.
    Label label = stored(volume.id()).or(() -> stored(volume.id())).orElse(null);
    if (label == null && (length < volume.sizeBytes() || length % Sizes.MIB != 0)) {
      throw fault(volume, length < volume.sizeBytes() ? "is too short" : "has a damaged end");
    }
    if (label != null && !label.id().equals(volume.id())) {
      throw fault(volume, "belongs to another volume");
    }
    return label == null ? new Label(volume.id(), length, 0, 0) : label;
  }

  private VolumeException fault(VolumeRecord volume, String what) {
    return VolumeException.unavailable(
        "the file of %s on node %s %s; put it back, or see 'mycelium volume recover --help' (%s)"
            .formatted(volume.name(), node, what, of(volume.id())));
  }

  /** The length of a file; negative if there is none. */
  public long length(String id) {
    try {
      return Files.notExists(of(id)) ? -1 : Files.size(of(id));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** The label at the end of a file, if there is one. */
  public Optional<Label> stored(String id) {
    long at = length(id) - Label.BYTES;
    if (at <= 0 || at % Sizes.MIB != 0) {
      return Optional.empty();
    }
    try (FileChannel file = FileChannel.open(of(id))) {
      byte[] block = new byte[Label.BYTES];
      var _ = Channels.newInputStream(file.position(at)).readNBytes(block, 0, block.length);
      return Label.of(ByteBuffer.wrap(block)).filter(it -> it.sizeBytes() == at);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Writes a label, for which it creates the file or makes it larger. */
  public synchronized void write(Label label) {
    Optional<Label> before = stored(label.id());
    long length = length(label.id());
    requireRoom(label.sizeBytes() - Math.max(0, length));
    try (FileChannel file = create(of(label.id()))) {
      checksums().relabel(before, label);
      write(file, label.sizeBytes(), label.bytes());
      file.force(true);
      if (before.isPresent() && before.get().sizeBytes() < label.sizeBytes()) {
        write(file, before.get().sizeBytes(), ByteBuffer.allocate(Label.BYTES));
        file.force(true);
      }
      if (length <= 0) {
        checksums().create(label);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Gives a usable file at least the size of its volume. */
  public synchronized void grow(VolumeRecord volume, long sizeBytes) {
    Label label = usable(volume);
    if (label.sizeBytes() >= sizeBytes) {
      return;
    }
    if (stored(volume.id()).isPresent()) {
      write(label.withSize(sizeBytes));
      return;
    }
    requireRoom(sizeBytes - label.sizeBytes());
    try (FileChannel file = create(of(volume.id()))) {
      write(file, sizeBytes - 1, ByteBuffer.allocate(1));
      file.force(true);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Leaves only the content, for a user that takes the whole file as its device. */
  public synchronized void removeLabel(VolumeRecord volume) {
    checksums().delete(volume.id());
    try (FileChannel file = FileChannel.open(of(volume.id()), WRITE)) {
      file.truncate(usable(volume).sizeBytes()).force(true);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Writes a whole copy beside the present one, for {@link #install}. */
  public void prepare(Label label, Blocks.Content content) {
    Path draft = path(label.id(), "new");
    try {
      Files.deleteIfExists(draft);
      requireRoom(label.sizeBytes());
      boolean isWhole = false;
      create(draft).close();
      try (Medium file = FileMedium.open(draft, true);
          Checksums sums = checksums().begin(path(label.id(), "new-sums"), label, true)) {
        file.write(label.sizeBytes(), label.bytes());
        content.readInto((offset, block) -> write(file, sums, offset, block));
        file.force();
        sums.force();
        isWhole = true;
      } finally {
        if (!isWhole) {
          Files.deleteIfExists(draft);
          Files.deleteIfExists(path(label.id(), "new-sums"));
        }
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** The blocks of an import need not be whole pages, so the pages are read back. */
  private static void write(Medium file, Checksums sums, long offset, byte[] block)
      throws IOException {
    file.write(offset, ByteBuffer.wrap(block));
    long start = offset - offset % Checksums.PAGE_BYTES;
    int pages = (int) Math.ceilDiv(offset + block.length - start, Checksums.PAGE_BYTES);
    sums.put(start, Checksums.of(file.read(start, pages * Checksums.PAGE_BYTES)), false);
  }

  /** Makes the prepared file the copy, and sets the present one aside. */
  public synchronized void install(String id) {
    setAside(id);
    rename(path(id, "new"), of(id));
    rename(path(id, "new-sums"), path(id, "sums"));
  }

  /** Whether the file, if any, holds nothing that the volume's current copies lack. */
  public boolean isDispensable(VolumeRecord volume, long newestGeneration) {
    try {
      Label label = whole(volume);
      return label.generation() == Label.INCOMPLETE
          || (volume.copies().history().covers(label, newestGeneration)
              && label.sizeBytes() <= volume.sizeBytes()
              && volume.copies().notes().difference().isEmpty());
    } catch (VolumeException e) {
      return length(volume.id()) <= 0;
    }
  }

  /** Removes the copy of a volume that has gone to other nodes. */
  public synchronized void discard(VolumeRecord volume) {
    if (isDispensable(volume, Long.MAX_VALUE)) {
      remove(List.of(path(volume.id(), "scrub"), path(volume.id(), "sums"), of(volume.id())));
    } else {
      setAside(volume.id());
    }
  }

  /** Renames a file, if there is one. Only the deletion of its volume deletes it. */
  public synchronized void setAside(String id) {
    remove(List.of(path(id, "sums")));
    if (length(id) < 0) {
      return;
    }
    int number = 1;
    while (Files.exists(path(id, number + ".aside"))) {
      number++;
    }
    rename(of(id), path(id, number + ".aside"));
    log.warn("a doubtful copy was set aside as " + path(id, number + ".aside"));
  }

  /** The files that were set aside; each name begins with its volume's id and a dot. */
  public List<Path> setAside() {
    return matching("*.aside");
  }

  /** Deletes all files of an id. */
  public void delete(String id) {
    remove(matching(id + ".*"));
  }

  private void remove(List<Path> files) {
    try {
      for (Path file : files) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  List<Path> matching(String glob) {
    try (var files = Files.newDirectoryStream(folder, glob)) {
      List<Path> all = new ArrayList<>();
      files.forEach(all::add);
      return all.stream().sorted().toList();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Opens a file for writing; a new one is private and durably in its folder. */
  FileChannel create(Path file) throws IOException {
    FileChannel.open(file, Set.of(CREATE, WRITE), AtomicFile.OWNER_ONLY).close();
    AtomicFile.force(folder);
    return FileChannel.open(file, WRITE);
  }

  void rename(Path from, Path to) {
    try {
      Files.move(from, to);
      AtomicFile.force(folder);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static void write(FileChannel file, long offset, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      var _ = file.write(bytes, offset + bytes.position());
    }
  }

  VolumeException failure(IOException e) {
    boolean isFull = String.valueOf(e.getMessage()).contains("No space left");
    return new VolumeException(
        isFull ? Reason.NO_SPACE : Reason.UNAVAILABLE,
        "the disk of node %s has failed or is full; check %s: %s".formatted(node, folder, e));
  }
}
