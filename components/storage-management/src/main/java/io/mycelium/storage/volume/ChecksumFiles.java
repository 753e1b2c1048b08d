package io.mycelium.storage.volume;

import io.mycelium.support.AtomicFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * The file {@code ID.sums} beside each copy. Earlier versions ignore it, so it counts only while it
 * names the copy's label. It is replaced by renaming, and made anew whenever it does not count.
 */
public record ChecksumFiles(VolumeFiles files) {
  /** Each version without checksums creates this file of the data directory when it serves. */
  public static final String EARLIER_VERSION = "boot-id";

  private static final int ATTEMPTS = 3;

  private Path of(String id) {
    return files.path(id, "sums");
  }

  private Path draftOf(String id) {
    return files.path(id, "draft-sums");
  }

  /**
   * Opens the checksums of the copy that has this label; makes them if they are missing.
   *
   * @return empty if there is no room for them
   */
  public Optional<Checksums> open(Label label) throws IOException {
    Optional<Checksums> found = existing(label, true);
    if (found.isPresent() && found.get().sizeBytes() == label.sizeBytes()) {
      return found;
    }
    boolean wasDamaged = found.isEmpty() && isDamaged(label.id());
    try (Closeable _ = found.orElse(null);
        Checksums draft = begin(draftOf(label.id()), label, found.isPresent())) {
      if (found.isPresent()) {
        grow(found.get(), draft, label.id());
      }
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      files.log().warn("%s has no checksums: %s".formatted(files.of(label.id()), e));
      delete(label.id());
      return Optional.empty();
    }
    install(label.id());
    Optional<Checksums> made = existing(label, true);
    if (wasDamaged) {
      files.log().warn("%s was damaged, and is made anew".formatted(of(label.id())));
      made.ifPresent(Checksums::countRestored);
    }
    return made;
  }

  /** Whether a copy has checksums that count for it. */
  public boolean exist(String id) {
    // A session may change the label, or rename the file, between the two reads.
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Label label = files.stored(id).orElse(null);
      try (Checksums found = label == null ? null : existing(label, false).orElse(null)) {
        if (found != null || (Files.notExists(of(id)) && Files.exists(draftOf(id)))) {
          return true;
        }
      } catch (NoSuchFileException _) {
        // The next attempt finds the renamed file.
      } catch (IOException e) {
        throw files.failure(e);
      }
    }
    return false;
  }

  private boolean isDamaged(String id) {
    try (Medium medium = FileMedium.open(of(id), false)) {
      return Checksums.headers(medium).isEmpty();
    } catch (IOException e) {
      return Files.exists(of(id));
    }
  }

  /** The added pages are zeroes, but a crash may have left the former label in the first. */
  private void grow(Checksums smaller, Checksums larger, String id) throws IOException {
    smaller.copyTo(larger);
    try (Medium copy = FileMedium.open(files.of(id), false)) {
      long end = smaller.sizeBytes();
      larger.put(end, Checksums.of(copy.read(end, Checksums.PAGE_BYTES)), true);
    }
  }

  /** Empty unless the file can be read, and is that of this label. */
  private Optional<Checksums> existing(Label label, boolean isWritable) throws IOException {
    if (isWritable && Files.notExists(of(label.id())) && Files.exists(draftOf(label.id()))) {
      install(label.id());
    }
    if (Files.notExists(of(label.id()))) {
      return Optional.empty();
    }
    Medium medium = FileMedium.open(of(label.id()), isWritable);
    Optional<Checksums> opened = Optional.empty();
    try {
      opened = Checksums.open(medium, label, files.hasInDataDirectory(EARLIER_VERSION));
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      files.log().warn("%s can't be used: %s".formatted(of(label.id()), e));
    } finally {
      if (opened.isEmpty()) {
        medium.close();
      }
    }
    return opened;
  }

  /** Begins a file that is renamed when it is complete. */
  Checksums begin(Path draft, Label label, boolean isZero) throws IOException {
    long length = Checksums.fileBytes(label.sizeBytes());
    Files.deleteIfExists(draft);
    if (length - of(label.id()).toFile().length() > files.freeBytesForChecksums()) {
      throw new IOException("there is no room for %d bytes".formatted(length));
    }
    files.create(draft).close();
    Medium medium = FileMedium.open(draft, true);
    try {
      medium.write(length - 1, ByteBuffer.allocate(1));
      return Checksums.create(medium, label, isZero);
    } catch (IOException e) {
      medium.close();
      throw e;
    }
  }

  /** Gives a new copy of zeroes its checksums. */
  void create(Label label) throws IOException {
    begin(draftOf(label.id()), label, true).close();
    install(label.id());
  }

  /** If a crash leaves only the draft, {@link #existing} completes this. */
  private void install(String id) throws IOException {
    Files.deleteIfExists(of(id));
    files.rename(draftOf(id), of(id));
  }

  /** Keeps the checksums valid through a change of the label that leaves the content as it is. */
  void relabel(Optional<Label> before, Label after) throws IOException {
    if (before.isPresent() && before.get().withSize(after.sizeBytes()).equals(after)) {
      return;
    }
    Optional<Checksums> found = before.isEmpty() ? Optional.empty() : existing(before.get(), true);
    if (found.isEmpty()) {
      delete(after.id());
      return;
    }
    try (Checksums checksums = found.get()) {
      checksums.expect(after);
    }
  }

  /** Deletes the checksums that an earlier version may have outdated since they were written. */
  public void deleteOutdated() throws IOException {
    for (Path file : files.matching("*.sums")) {
      String id = file.toFile().getName().replace(".sums", "");
      Optional<Label> label = files.stored(id);
      Optional<Checksums> found = label.isEmpty() ? Optional.empty() : existing(label.get(), false);
      if (found.isPresent()) {
        found.get().close();
      } else {
        delete(id);
      }
    }
  }

  /** Empties a file that has failed, so that it is made anew and counts as repaired. */
  public void discardUnreadable(String id) {
    try {
      AtomicFile.createAnew(of(id));
    } catch (IOException e) {
      throw files.failure(e);
    }
  }

  /** The next checksums are then taken from the copy as it is. */
  public void delete(String id) {
    try {
      Files.deleteIfExists(draftOf(id));
      if (Files.deleteIfExists(of(id))) {
        AtomicFile.force(of(id).resolveSibling(""));
      }
    } catch (IOException e) {
      throw files.failure(e);
    }
  }

  /** The pages of a copy that nothing writes; a damaged one fails, with its offset. */
  public Blocks.Content content(Label label, long length, LongFunction<VolumeException> failure) {
    return sink -> {
      try (Medium copy = FileMedium.open(files.of(label.id()), false);
          Checksums checksums =
              files.stored(label.id()).isEmpty() ? null : existing(label, false).orElse(null)) {
        for (long offset = 0; offset < length; offset += Sizes.MIB) {
          ByteBuffer pages = copy.read(offset, Sizes.MIB);
          int damaged =
              checksums == null || offset >= checksums.sizeBytes()
                  ? -1
                  : checksums.check(offset, pages).nextSetBit(0);
          if (damaged >= 0) {
            throw failure.apply(offset + (long) damaged * Checksums.PAGE_BYTES);
          }
          Blocks.ofImage(pages, offset).readInto(sink);
        }
      }
    };
  }
}
