package io.mycelium.audit.saved;

import io.mycelium.actors.event.Envelope;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of one view: its {@link Position}, its content, and a CRC-32C of both. It has one
 * writer.
 *
 * @param basis identifies all inputs of the content, other than the events up to the position
 */
public record SavedFile(Path path, JournalReader journal, Supplier<String> basis) {
  private static final Logger LOG = LoggerFactory.getLogger(SavedFile.class);

  /** Raised when the content of a view changes within one version of the program. */
  private static final int FORMAT = 3;

  private static final int MAX_POSITION_BYTES = 128;

  /** The part of a file that one message between members holds. */
  private static final int PART_BYTES = 512 << 10;

  /**
   * How far a view has folded the log.
   *
   * @param basis the digest of the basis when the view began
   * @param index the index of the last event; 0 before the first
   * @param event the digest of that event
   */
  public record Position(Digest basis, long index, Digest event) {
    /** The position after a later event. */
    public Position after(StoredRow row) {
      return new Position(basis, row.ordering(), Digest.of(row.bytes()));
    }

    private static Position read(SavedInput in) {
      return new Position(Digest.ofRaw(in.bytes()), in.number(), Digest.ofRaw(in.bytes()));
    }
  }

  /** The content of a file at its position. */
  public record Saved<T>(Position position, T content) {}

  /** The position before the first event. */
  public Position start() {
    String all = "%d %s %s".formatted(FORMAT, ProgramVersion.CURRENT, basis.get());
    return new Position(Digest.of(all.getBytes(StandardCharsets.UTF_8)), 0, Envelope.GENESIS);
  }

  /** Whether the log still has the position's event in its place. */
  public boolean isInLog(Position position) {
    return position.index() == 0
        || journal.eventsAfter(position.index() - 1, 1).stream()
            .anyMatch(row -> position.after(row).equals(position));
  }

  /** Whether a view that began now would have the same content at this position. */
  public boolean isCurrent(Position position) {
    return position.basis().equals(start().basis()) && isInLog(position);
  }

  /** The index of the file's position if that is current, or else 0. Reads no content. */
  public long index() {
    byte[] start;
    try (InputStream in = Files.newInputStream(path)) {
      start = in.readNBytes(MAX_POSITION_BYTES);
    } catch (IOException e) {
      return 0;
    }
    return indexIn(start);
  }

  private long indexIn(byte[] start) {
    Position position;
    try {
      position = Position.read(new SavedInput(ByteBuffer.wrap(start)));
    } catch (RuntimeException e) {
      return 0;
    }
    return position.index() > 0 && isCurrent(position) ? position.index() : 0;
  }

  /** Replaces the file by a lender's, if that is whole, current and at least at this index. */
  public boolean borrow(Lender lender, long minIndex) {
    return indexIn(lender.read(path, 0, MAX_POSITION_BYTES)) >= Math.max(1, minIndex)
        && replace(
            draft -> {
              byte[] part;
              do {
                part = lender.read(path, Files.size(draft), PART_BYTES);
                Files.write(draft, part, StandardOpenOption.APPEND);
              } while (part.length == PART_BYTES);
              // The lender may have stopped, or replaced its file meanwhile.
              var _ = checked(Files.readAllBytes(draft));
            });
  }

  /** The content, if it is whole and current. Deletes a damaged file. The reader does no I/O. */
  public <T> Optional<Saved<T>> read(Function<SavedInput, T> reader) {
    if (index() == 0) {
      return Optional.empty();
    }
    Saved<T> saved;
    try {
      SavedInput in = new SavedInput(checked(Files.readAllBytes(path)));
      saved = new Saved<>(Position.read(in), reader.apply(in));
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} is not readable, so it is rebuilt from the log: {}", path, e.toString());
      delete();
      return Optional.empty();
    }
    // The file may have been replaced since its position was first read.
    return Optional.of(saved).filter(is -> isCurrent(is.position()));
  }

  private static ByteBuffer checked(byte[] bytes) throws IOException {
    int length = bytes.length - Integer.BYTES;
    if (length < 0) {
      throw new IOException("it is cut off");
    }
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, 0, length);
    if (ByteBuffer.wrap(bytes).getInt(length) != (int) checksum.getValue()) {
      throw new IOException("its checksum is wrong");
    }
    return ByteBuffer.wrap(bytes, 0, length);
  }

  /** Replaces the file. A failure is only logged. */
  public void write(Position position, Consumer<SavedOutput> writer) {
    var _ =
        replace(
            draft -> {
              CRC32C checksum = new CRC32C();
              try (OutputStream file = Files.newOutputStream(draft)) {
                OutputStream checked =
                    new BufferedOutputStream(new CheckedOutputStream(file, checksum), 1 << 16);
                writer.accept(
                    new SavedOutput(checked)
                        .bytes(position.basis().bytes())
                        .number(position.index())
                        .bytes(position.event().bytes()));
                checked.flush();
                file.write(
                    ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array());
              }
            });
  }

  private boolean replace(AtomicFile.Content content) {
    try {
      Files.createDirectories(path.resolveSibling(""));
      AtomicFile.replace(
          path, draft -> content.writeTo(Files.createFile(draft, DurableFile.OWNER_ONLY)));
      return true;
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("{} was not saved, so queries read more of the log: {}", path, e.toString());
      delete(Path.of(path + AtomicFile.DRAFT_SUFFIX));
      return false;
    }
  }

  /** Deletes the file. A failure is only logged. */
  public void delete() {
    delete(path);
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("{} was not deleted: {}", file, e.toString());
    }
  }
}
