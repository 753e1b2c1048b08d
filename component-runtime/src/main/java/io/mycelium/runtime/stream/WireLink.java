package io.mycelium.runtime.stream;

import io.mycelium.distribution.peer.Wire;
import io.mycelium.runtime.port.StreamPort;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;

/** A link on a connection: each chunk follows its length, and the length -1 finishes. */
public final class WireLink implements Link {
  private static final int FINISHED = -1;

  private final Wire wire;
  private final BooleanSupplier admitted;
  private boolean finished;

  /** Reused for each write; it grows to the largest chunk. */
  private ByteBuffer frame = ByteBuffer.allocate(0);

  /**
   * @param admitted whether the other node may still take part; asked for each chunk
   */
  public WireLink(Wire wire, BooleanSupplier admitted) {
    this.wire = wire;
    this.admitted = admitted;
  }

  @Override
  public Optional<byte[]> read() throws IOException {
    int length = finished ? FINISHED : readFully(Integer.BYTES).getInt(0);
    if (length == FINISHED) {
      finished = true;
      return Optional.empty();
    }
    if (length < 0 || length > StreamPort.MAX_CHUNK_BYTES) {
      throw new IOException(
          "a chunk has %d bytes, the limit is %d".formatted(length, StreamPort.MAX_CHUNK_BYTES));
    }
    byte[] chunk = readFully(length).array();
    requireAdmitted();
    return Optional.of(chunk);
  }

  private ByteBuffer readFully(int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      if (wire.read(bytes) < 0) {
        throw new EOFException("the connection is closed");
      }
    }
    return bytes;
  }

  @Override
  public void write(byte[] chunk) throws IOException {
    requireAdmitted();
    if (frame.capacity() < Integer.BYTES + chunk.length) {
      frame = ByteBuffer.allocate(Integer.BYTES + chunk.length);
    }
    wire.write(frame.clear().putInt(chunk.length).put(chunk).flip());
  }

  private void requireAdmitted() throws IOException {
    if (!admitted.getAsBoolean()) {
      throw new IOException("the other node is revoked");
    }
  }

  @Override
  public void finish() throws IOException {
    wire.write(ByteBuffer.allocate(Integer.BYTES).putInt(FINISHED).flip());
  }

  @Override
  public void close() {
    try {
      wire.close();
    } catch (IOException e) {
      LoggerFactory.getLogger(WireLink.class).debug("closing a stream: {}", e.toString());
    }
  }
}
