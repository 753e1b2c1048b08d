package io.mycelium.distribution.bundle;

import io.mycelium.distribution.Digest;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * Reads the files of a bundle from its chunks without unpacking it. Verifies each chunk. Not
 * thread-safe.
 */
public final class BundleFiles {
  private final Manifest manifest;
  private final IntFunction<Optional<byte[]>> chunks;
  private final Map<String, Range> entries = new HashMap<>();
  private final NavigableMap<Long, Integer> chunkAt = new TreeMap<>();
  private byte[] chunk = new byte[0];
  private long chunkStart;

  /** The bytes of a file, which can be read once. */
  @FunctionalInterface
  public interface Content {
    /** Writes all bytes. */
    void copyTo(OutputStream out) throws IOException;
  }

  /** Receives files. */
  @FunctionalInterface
  public interface Visitor {
    /** Takes one file, whose content it need not read. */
    void visit(String path, long bytes, Content content) throws IOException;
  }

  private record Range(long start, long bytes) {}

  /** Takes the unverified chunks by their index; a missing one is empty. */
  public BundleFiles(Manifest manifest, IntFunction<Optional<byte[]>> chunks) {
    this.manifest = manifest;
    this.chunks = chunks;
    long start = 0;
    for (Entry entry : manifest.entries()) {
      entries.put(entry.path(), new Range(start, entry.lengthBytes()));
      start += entry.lengthBytes();
    }
    start = 0;
    for (Chunk each : manifest.chunks()) {
      chunkAt.put(start, chunkAt.size());
      start += each.lengthBytes();
    }
  }

  /** The bytes of an entry; fails if it is missing, damaged or longer than the limit. */
  public byte[] entry(String path, int maxBytes) throws IOException {
    Range range = rangeOf(path);
    if (range.bytes() > maxBytes) {
      throw new IOException("%s has more than %d bytes".formatted(path, maxBytes));
    }
    return new RangeStream(range).readAllBytes();
  }

  /** Visits each file under its path in the unpacked bundle. */
  public void forEach(Visitor visitor) throws IOException {
    boolean packed =
        manifest.program().isPresent() && manifest.declaration().extras().unpacked() != null;
    for (Entry entry : manifest.entries()) {
      if (!packed) {
        visit(entry.path(), rangeOf(entry.path()), visitor);
      } else if (entry.path().startsWith(Pack.PREFIX)) {
        visitPack(new RangeStream(rangeOf(entry.path())), visitor);
      }
    }
  }

  private void visitPack(RangeStream pack, Visitor visitor) throws IOException {
    DataInputStream in = new DataInputStream(pack);
    for (int kind = in.read(); kind >= 0; kind = in.read()) {
      String path = Pack.readText(in);
      switch (kind) {
        case Pack.FOLDER -> {}
        case Pack.LINK -> in.skipNBytes(in.readUnsignedShort());
        case Pack.FILE, Pack.ENTRY -> {
          in.skipNBytes(1); // The executable byte.
          visit(
              path,
              kind == Pack.FILE ? pack.take(in.readLong()) : rangeOf(Pack.readText(in)),
              visitor);
        }
        default -> throw new IOException("a pack has a record of the unknown kind " + kind);
      }
    }
  }

  private void visit(String path, Range range, Visitor visitor) throws IOException {
    visitor.visit(path, range.bytes(), new RangeStream(range)::transferTo);
  }

  private Range rangeOf(String entry) throws IOException {
    return Optional.ofNullable(entries.get(entry))
        .orElseThrow(() -> new NoSuchFileException(entry));
  }

  /** Loads the chunk with a position of the content, and returns the position within it. */
  private int seek(long position) throws IOException {
    if (position < chunkStart || position >= chunkStart + chunk.length) {
      Map.Entry<Long, Integer> at = Objects.requireNonNull(chunkAt.floorEntry(position));
      int index = at.getValue();
      Chunk expected = manifest.chunks().get(index);
      chunk =
          chunks
              .apply(index)
              .filter(
                  bytes ->
                      bytes.length == expected.lengthBytes()
                          && Digest.of(bytes).equals(expected.digest()))
              .orElseThrow(
                  () -> new IOException("chunk %d is missing or damaged".formatted(index)));
      chunkStart = at.getKey();
    }
    return (int) (position - chunkStart);
  }

  private final class RangeStream extends InputStream {
    private final long end;
    private long position;

    RangeStream(Range range) {
      this.position = range.start();
      this.end = range.start() + range.bytes();
    }

    /** Skips the next bytes, and returns their range. */
    Range take(long bytes) throws IOException {
      if (bytes < 0 || bytes > end - position) {
        throw new IOException("a pack ends inside a file");
      }
      position += bytes;
      return new Range(position - bytes, bytes);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (position == end) {
        return length == 0 ? 0 : -1;
      }
      int from = seek(position);
      int count = (int) Math.min(Math.min(length, chunk.length - from), end - position);
      System.arraycopy(chunk, from, target, offset, count);
      position += count;
      return count;
    }
  }
}
