package io.mycelium.audit.proof;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleRange;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.reputation.NodeSignature;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.util.Arrays;

/** Reads the records of an export by their offsets. Not thread-safe. */
final class ExportFile implements AutoCloseable {
  static final byte[] BEGIN = "mycelium-export 1\n".getBytes(US_ASCII);
  static final byte[] BEGIN_WITH_ANNEX = "mycelium-export 2\n".getBytes(US_ASCII);
  static final byte[] BEGIN_OF_PART = "mycelium-export 3\n".getBytes(US_ASCII);
  static final byte[] END = "\nend of mycelium-export\n".getBytes(US_ASCII);
  static final byte HEADER = 'H';
  static final byte EVENT = 'E';
  static final byte OMITTED = 'O';
  static final byte INDEX = 'I';
  static final byte SEAL = 'S';
  static final String SEAL_DOMAIN = "mycelium-export-1";
  static final int SEAL_FIELDS = 2;

  /** The kind and the length of a record. */
  static final int FRAME_BYTES = 1 + Integer.BYTES;

  private static final int WINDOW_BYTES = 32 << 10;
  private static final int VERSION_BYTES = 2;

  private final Path path;

  /** Not a channel, which an interrupt of one reader would close for all. */
  private final RandomAccessFile file;

  private final long size;
  private final ExportHeader header;
  private final long firstRecord;
  private ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES).limit(0);
  private long windowStart;

  /** A record after the header. */
  sealed interface Entry {
    /** An event; {@code next} is the offset of the following record. */
    record Event(StoredRow row, long next) implements Entry {}

    /** Events that are left out. */
    record Omitted(MerkleRange.Subtree subtree, long next) implements Entry {}

    /** The signature of the {@code offset} bytes before it; the last record. */
    record Seal(byte[] body, long offset) implements Entry {}
  }

  private ExportFile(Path path, RandomAccessFile file) throws IOException {
    this.path = path;
    this.file = file;
    this.size = file.length();
    requireWhole();
    if (read(BEGIN.length, 1).get() != HEADER) {
      throw damaged(BEGIN.length, "the header is missing");
    }
    ByteBuffer body = body(BEGIN.length);
    this.firstRecord = BEGIN.length + FRAME_BYTES + (long) body.remaining();
    try {
      this.header = ExportHeader.decode(take(body, body.remaining()));
    } catch (CertificateException
        | CborException
        | VerificationException
        | IllegalArgumentException e) {
      throw damaged(BEGIN.length, "the header is not readable: " + e.getMessage());
    }
  }

  /** Opens a file; refuses one that is no export or is truncated. */
  static ExportFile open(Path path) {
    if (!Files.isRegularFile(path)) {
      throw new AuditException(
          Outcome.Reason.CONFLICT,
          "%s %s; 'mycelium audit export FILE' writes an export"
              .formatted(path, Files.exists(path) ? "is not a regular file" : "does not exist"));
    }
    try {
      RandomAccessFile file = new RandomAccessFile(path.toFile(), "r");
      try {
        return new ExportFile(path, file);
      } catch (IOException | RuntimeException e) {
        file.close();
        throw e;
      }
    } catch (IOException e) {
      throw unreadable(path, e);
    }
  }

  private void requireWhole() {
    int length = (int) Math.min(size, BEGIN.length);
    byte[] start = take(read(0, length), length);
    int differs =
        Arrays.equals(start, BEGIN_WITH_ANNEX) || Arrays.equals(start, BEGIN_OF_PART)
            ? -1
            : Arrays.mismatch(start, Arrays.copyOf(BEGIN, length));
    if (differs >= BEGIN.length - VERSION_BYTES) {
      throw new AuditException(
          Outcome.Reason.CONFLICT,
          "%s is an export of a newer format than 3; update this program".formatted(path));
    }
    if (differs >= 0) {
      throw new AuditException(
          Outcome.Reason.CONFLICT,
          ("%s is not an export; write one with 'mycelium audit export FILE', without --format"
                  + " jsonl or csv")
              .formatted(path));
    }
    if (size < BEGIN.length + FRAME_BYTES + END.length
        || !read(size - END.length, END.length).equals(ByteBuffer.wrap(END))) {
      throw new AuditException(
          Outcome.Reason.CONFLICT,
          "%s is truncated: its %d bytes lack the end mark; copy or export it again"
              .formatted(path, size));
    }
  }

  ExportHeader header() {
    return header;
  }

  /** The offset of the record after the header. */
  long firstRecord() {
    return firstRecord;
  }

  long size() {
    return size;
  }

  /** The record at an offset. */
  Entry entry(long offset) {
    byte kind = read(offset, 1).get();
    ByteBuffer body = body(offset);
    long next = offset + FRAME_BYTES + body.remaining();
    if (kind == INDEX && header.scope().isPart() && read(next, 1).get() == SEAL) {
      return entry(next);
    }
    if (kind == SEAL && next == size - END.length) {
      return new Entry.Seal(take(body, body.remaining()), offset);
    }
    try {
      return switch (kind) {
        case EVENT -> new Entry.Event(row(body, offset), next);
        case OMITTED ->
            new Entry.Omitted(new MerkleRange.Subtree(body.get(), take(body, Digest.BYTES)), next);
        default -> throw damaged(offset, "no record of kind %d belongs here".formatted(kind));
      };
    } catch (BufferUnderflowException e) {
      throw damaged(offset, "the record is too short");
    }
  }

  /** The event whose record is at an offset. */
  StoredRow eventAt(long offset) {
    if (offset >= firstRecord && offset < size && entry(offset) instanceof Entry.Event event) {
      return event.row();
    }
    throw damaged(offset, "the index names no event");
  }

  int intAt(long offset) {
    return read(offset, Integer.BYTES).getInt();
  }

  private StoredRow row(ByteBuffer body, long offset) {
    long index = body.getLong();
    if (index < 1) {
      throw damaged(offset, "an event has the index %d, and the first is 1".formatted(index));
    }
    long number = body.getLong();
    String entity = new String(take(body, body.getChar()), UTF_8);
    byte[] digest = take(body, Digest.BYTES);
    byte[] envelope = take(body, body.remaining());
    // An envelope ends with the digest of its predecessor.
    byte[] previous =
        Arrays.copyOfRange(envelope, Math.max(0, envelope.length - Digest.BYTES), envelope.length);
    return new StoredRow(
        index, entity, number, AuditSerializer.ID, "envelope", previous, digest, envelope);
  }

  /**
   * The node that wrote the file.
   *
   * @throws IllegalArgumentException if no node of the fleet has signed these bytes
   */
  NodeId signer(Entry.Seal seal) {
    MessageDigest sha256 = Digest.sha256();
    for (long at = 0; at < seal.offset(); at += WINDOW_BYTES) {
      sha256.update(read(at, (int) Math.min(WINDOW_BYTES, seal.offset() - at)));
    }
    try {
      CborReader in = new CborReader(seal.body(), NodeCheckpoints.MAX_BYTES);
      var _ = in.array(SEAL_FIELDS);
      NodeId node = header.trust().nodeOf(in.bytes(NodeCheckpoints.MAX_BYTES));
      NodeSignature signature =
          NodeSignature.verify(SEAL_DOMAIN, in.bytes(Checkpoint.MAX_BYTES), Checkpoint.MAX_BYTES);
      in.end();
      if (!signature.node().equals(node) || !Arrays.equals(signature.payload(), sha256.digest())) {
        throw new IllegalArgumentException(
            "node %s signed other content".formatted(node.shortForm()));
      }
      return node;
    } catch (CertificateException | CborException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private ByteBuffer body(long offset) {
    int length = read(offset + 1, Integer.BYTES).getInt();
    if (length < 0
        || length > ExportHeader.MAX_BYTES
        || offset + FRAME_BYTES + length > size - END.length) {
      throw damaged(offset, "a record of %d bytes does not fit".formatted(length));
    }
    return read(offset + FRAME_BYTES, length);
  }

  /** A view of the file that is valid until the next call. */
  private ByteBuffer read(long offset, int length) {
    if (offset < windowStart || offset + length > windowStart + window.limit()) {
      window = length > window.capacity() ? ByteBuffer.allocate(length) : window;
      int filled = Math.max(length, (int) Math.min(WINDOW_BYTES, size - offset));
      window.limit(0);
      windowStart = offset;
      try {
        file.seek(offset);
        file.readFully(window.array(), 0, filled);
      } catch (IOException e) {
        throw unreadable(path, e);
      }
      window.limit(filled);
    }
    return window.slice((int) (offset - windowStart), length);
  }

  private static byte[] take(ByteBuffer from, int length) {
    byte[] bytes = new byte[length];
    from.get(bytes);
    return bytes;
  }

  private AuditException damaged(long offset, String why) {
    return new AuditException(
        Outcome.Reason.CONFLICT,
        "%s is damaged at byte %d: %s; copy or export it again".formatted(path, offset, why));
  }

  private static AuditException unreadable(Path path, IOException e) {
    return new AuditException(
        Outcome.Reason.CONFLICT,
        "%s can't be read: %s".formatted(path, RefusedException.reason(e)),
        e);
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw unreadable(path, e);
    }
  }
}
