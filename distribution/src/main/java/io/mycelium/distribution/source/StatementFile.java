package io.mycelium.distribution.source;

import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.store.StatementStore;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.VerificationException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * A release log as a file, for transfer to machines without a network connection. {@code
 * docs/reference/bundle-format.md#bundles-in-sources} specifies it.
 */
public final class StatementFile {
  /** The name of the file beside the bundles. */
  public static final String NAME = "releases.log";

  /** "MYCORLS" and the version of the format. */
  private static final byte[] MAGIC = {'M', 'Y', 'C', 'O', 'R', 'L', 'S', 1};

  private StatementFile() {}

  /** Writes all statements of a log. */
  public static void write(ReleaseLog log, Path file) throws IOException {
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      out.write(MAGIC);
      writeRecord(out, log.firstKey().encoded());
      for (LogEntry entry : log.entriesFrom(1)) {
        writeRecord(out, entry.signed().cose());
      }
    }
  }

  private static void writeRecord(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /**
   * Reads a log and judges every statement again, up to the first that is refused.
   *
   * @param rootId the id of the root key of the fleet that this is for
   * @throws VerificationException if the log is of another fleet, or a statement is refused
   * @throws IOException if the file is not of this format
   */
  public static ReleaseLog read(Path file, KeyId rootId) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      Reader reader = new Reader(file.toString(), in);
      ReleaseLog log = ReleaseLog.replay(rootId, reader.firstKey(), List.of());
      StatementStore store = StatementStore.temporary();
      while (reader.hasNext()) {
        log = log.replayed(reader.next(), store);
      }
      return log;
    }
  }

  /** The root key that a file claims to begin with. */
  static PublicKeySet firstKey(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new Reader(file.toString(), in).firstKey();
    }
  }

  /** Reads such a file one statement at a time, and verifies none. */
  public static final class Reader {
    private final String name;
    private final InputStream in;
    private final PublicKeySet firstKey;

    Reader(String name, InputStream stream) throws IOException {
      this.name = name;
      this.in = new BufferedInputStream(stream);
      if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
        throw new IOException(name + " does not begin as a file of release statements does");
      }
      this.firstKey = PublicKeySet.decode(record(PublicKeySet.MAX_BYTES));
    }

    /** The root key that the log claims to begin with. */
    public PublicKeySet firstKey() {
      return firstKey;
    }

    /** Whether the file goes on. */
    public boolean hasNext() throws IOException {
      in.mark(1);
      boolean goesOn = in.read() >= 0;
      in.reset();
      return goesOn;
    }

    /** The next statement. */
    public SignedStatement next() throws IOException {
      return new SignedStatement(record(SignedStatement.MAX_BYTES));
    }

    private byte[] record(int maxBytes) throws IOException {
      int length = ByteBuffer.wrap(exactly(Integer.BYTES)).getInt();
      if (length < 1 || length > maxBytes) {
        throw new IOException(
            "%s has a record of %d bytes; allowed are 1 to %d".formatted(name, length, maxBytes));
      }
      return exactly(length);
    }

    private byte[] exactly(int length) throws IOException {
      byte[] bytes = in.readNBytes(length);
      if (bytes.length < length) {
        throw new IOException("%s ends in the middle of a record".formatted(name));
      }
      return bytes;
    }
  }
}
