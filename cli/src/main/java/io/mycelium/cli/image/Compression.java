package io.mycelium.cli.image;

import io.airlift.compress.v3.zstd.ZstdInputStream;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Reads archives that are plain or compressed with gzip or Zstandard, and writes gzip. */
final class Compression {
  static final int BUFFER_BYTES = 64 << 10;

  private Compression() {}

  static InputStream open(Path file) throws IOException {
    byte[] magic = magic(file);
    InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES);
    if (isGzip(magic)) {
      return new GZIPInputStream(in, BUFFER_BYTES);
    }
    return ZstdFrames.isMagic(magic) ? new Zstandard(in) : in;
  }

  /** The file if it is gzipped; else the target, to which it is converted. */
  static Path gzipped(Path file, Path target) throws IOException {
    if (isGzip(magic(file))) {
      return file;
    }
    try (InputStream in = open(file);
        OutputStream out = new FastGzip(Files.newOutputStream(target))) {
      in.transferTo(out);
    }
    return target;
  }

  private static boolean isGzip(byte[] magic) {
    return HexFormat.of().formatHex(magic).startsWith("1f8b");
  }

  private static byte[] magic(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(4);
    }
  }

  /** The decompressor reports damage with several unchecked exceptions. */
  private static final class Zstandard extends InputStream {
    private final InputStream plain;

    Zstandard(InputStream packed) {
      plain = new ZstdInputStream(new ZstdFrames(packed));
    }

    @Override
    public int read() throws IOException {
      byte[] one = readNBytes(1);
      return one.length == 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int from, int most) throws IOException {
      try {
        return plain.read(into, from, most);
      } catch (RuntimeException e) {
        throw new IOException("it is cut off or damaged: build or save the image again", e);
      }
    }

    @Override
    public void close() throws IOException {
      plain.close();
    }
  }

  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
