package io.mycelium.distribution.peer;

import io.airlift.compress.v3.MalformedInputException;
import io.airlift.compress.v3.zstd.ZstdNativeCompressor;
import io.airlift.compress.v3.zstd.ZstdNativeDecompressor;
import io.mycelium.api.NodeId;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a transport so that the server compresses the blocks that become shorter. The client first
 * announces whether it can decompress them. Neither the protocol nor the signed bytes change.
 *
 * <p>Only the library in C is used: it has been fuzzed for years, while the one in Java reads and
 * writes memory without checks of the JVM, and a peer's bytes are not verified yet.
 */
final class PackingTransport implements Transport {
  static final int BLOCK_BYTES = 256 << 10;
  static final byte PLAIN = 0;
  static final byte PACKED = 1;

  /** The header of a block: its plain length and its length on the wire. */
  static final int HEAD_BYTES = 2 * Integer.BYTES;

  /** Fast enough for a link of a gigabit on one processor. */
  private static final int LEVEL = 3;

  /**
   * Most jars don't compress, so after an incompressible block this many are sent without trying.
   */
  private static final int NOT_TRIED = 15;

  private final Transport transport;

  PackingTransport(Transport transport) {
    this.transport = transport;
  }

  @Override
  public Wire client(SocketChannel channel) throws IOException {
    Wire wire = transport.client(channel);
    boolean reads = ZstdNativeDecompressor.isEnabled();
    wire.write(ByteBuffer.wrap(new byte[] {reads ? PACKED : PLAIN}));
    return reads ? new Unpacking(wire) : wire;
  }

  @Override
  public Wire server(SocketChannel channel) throws IOException {
    Wire wire = transport.server(channel);
    byte offer = Frame.readFully(wire, ByteBuffer.allocate(1)).get();
    return switch (offer) {
      case PLAIN -> wire;
      case PACKED -> new Packing(wire);
      default ->
          throw new ProtocolException(
              "the client begins with %d: it does not compress, and this node does"
                  .formatted(offer));
    };
  }

  /** The base class of both ends. */
  abstract static class Wrapped implements Wire {
    final Wire wire;

    Wrapped(Wire wire) {
      this.wire = wire;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      return wire.read(target);
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      wire.write(bytes);
    }

    @Override
    public void write(FileChannel file, long position, long count) throws IOException {
      wire.write(file, position, count);
    }

    @Override
    public void endOutput() throws IOException {
      wire.endOutput();
    }

    @Override
    public Optional<NodeId> provenPeer() {
      return wire.provenPeer();
    }

    @Override
    public void close() throws IOException {
      wire.close();
    }
  }

  /** The end that sends blocks. */
  private static final class Packing extends Wrapped {
    private final @Nullable ZstdNativeCompressor compressor =
        ZstdNativeCompressor.isEnabled() ? new ZstdNativeCompressor(LEVEL) : null;

    private byte[] block = new byte[0];
    private byte[] packed = new byte[0];
    private int notTried;

    Packing(Wire wire) {
      super(wire);
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      while (bytes.hasRemaining()) {
        int length = Math.min(BLOCK_BYTES, bytes.remaining());
        reserve(length);
        bytes.get(block, 0, length);
        send(block, length, length);
      }
    }

    @Override
    public void write(FileChannel file, long position, long count) throws IOException {
      reserve(BLOCK_BYTES);
      long end = position + count;
      long next = position;
      while (next < end) {
        ByteBuffer target = ByteBuffer.wrap(block, 0, (int) Math.min(BLOCK_BYTES, end - next));
        while (target.hasRemaining()) {
          int read = file.read(target, next);
          if (read < 0) {
            throw new EOFException("the file ends at byte " + next);
          }
          next += read;
        }
        sendPacked(target.limit());
      }
    }

    /** The buffer grows on demand: channels send small blocks, and a node may have thousands. */
    private void reserve(int length) {
      if (block.length < length) {
        block = new byte[length];
      }
    }

    private void sendPacked(int length) throws IOException {
      if (compressor != null && notTried == 0) {
        if (packed.length == 0) {
          packed = new byte[compressor.maxCompressedLength(BLOCK_BYTES)];
        }
        int count = compressor.compress(block, 0, length, packed, 0, packed.length);
        if (count < length) {
          send(packed, count, length);
          return;
        }
        notTried = NOT_TRIED;
      } else {
        notTried = Math.max(0, notTried - 1);
      }
      send(block, length, length);
    }

    private void send(byte[] bytes, int count, int length) throws IOException {
      wire.write(ByteBuffer.allocate(HEAD_BYTES).putInt(length).putInt(count).flip());
      wire.write(ByteBuffer.wrap(bytes, 0, count));
    }
  }

  /** The end that reads blocks. */
  static final class Unpacking extends Wrapped {
    private final ZstdNativeDecompressor decompressor = new ZstdNativeDecompressor();
    private final ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
    private ByteBuffer block = ByteBuffer.allocate(0);
    private byte[] packed = new byte[0];

    Unpacking(Wire wire) {
      super(wire);
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      if (!block.hasRemaining() && !hasNext()) {
        return -1;
      }
      int count = Math.min(target.remaining(), block.remaining());
      target.put(block.slice().limit(count));
      block.position(block.position() + count);
      return count;
    }

    /** Reads a block; false at the end of the connection. */
    private boolean hasNext() throws IOException {
      if (wire.read(head.clear()) < 0) {
        return false;
      }
      Frame.readFully(wire, head);
      int length = head.getInt();
      int count = head.getInt();
      if (length < 1 || length > BLOCK_BYTES || count < 1 || count > length) {
        throw new ProtocolException(
            "a block of %d bytes as %d; %d is the limit".formatted(length, count, BLOCK_BYTES));
      }
      if (block.capacity() < length) {
        block = ByteBuffer.allocate(length).limit(0);
      }
      if (count == length) {
        Frame.readFully(wire, block.clear().limit(length));
      } else {
        unpack(count, length);
      }
      return true;
    }

    private void unpack(int count, int length) throws IOException {
      if (packed.length == 0) {
        packed = new byte[BLOCK_BYTES];
      }
      Frame.readFully(wire, ByteBuffer.wrap(packed, 0, count));
      int unpacked;
      try {
        unpacked = decompressor.decompress(packed, 0, count, block.array(), 0, length);
      } catch (IllegalArgumentException | MalformedInputException e) {
        throw new ProtocolException("a block that can't be read: " + e.getMessage());
      }
      if (unpacked != length) {
        throw new ProtocolException(
            "a block of %d bytes; announced were %d".formatted(unpacked, length));
      }
      block.clear().limit(length);
    }
  }
}
