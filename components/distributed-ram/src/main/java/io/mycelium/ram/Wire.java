package io.mycelium.ram;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.ram.contract.DistributedRam;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;

/**
 * The frames of one stream: a 4-byte length, a type and a body. The replica answers each frame of
 * the source, in order, with {@code ACCEPTED}, {@code REFUSED} or {@code FENCED}.
 */
final class Wire {
  /** The name of the streams, which has the version of this protocol. */
  static final String STREAM = "ram-1";

  /** A {@link Hello}. The answer has the replica's epoch, and whether its region is all zeros. */
  static final byte HELLO = 1;

  /** Pages as {@link PageCodec} writes them. */
  static final byte PAGES = 2;

  /** An epoch's number and attachment; sent when all its pages have been accepted. */
  static final byte COMMIT = 3;

  private static final byte ACCEPTED = 4;
  private static final byte REFUSED = 5;
  private static final byte FENCED = 6;
  private static final int MAX_FRAME_BYTES = DistributedRam.MAX_ATTACHMENT_BYTES + 64;

  /** Names the region, and the session that the stream belongs to. */
  record Hello(String name, long bytes, long fence, long session, boolean first) {
    ByteBuffer frame() {
      byte[] text = name.getBytes(UTF_8);
      return Wire.frame(HELLO, 25 + text.length)
          .putLong(bytes)
          .putLong(fence)
          .putLong(session)
          .put((byte) (first ? 1 : 0))
          .put(text);
    }

    static Hello of(ByteBuffer body) {
      long bytes = body.getLong();
      long fence = body.getLong();
      long session = body.getLong();
      boolean first = body.get() != 0;
      return new Hello(UTF_8.decode(body).toString(), bytes, fence, session, first);
    }
  }

  /** The replica knows a newer owner of the region. */
  static final class FencedException extends IOException {
    private static final long serialVersionUID = 1;

    FencedException(String message) {
      super(message);
    }
  }

  private final ByteChannel channel;
  private ByteBuffer received = ByteBuffer.allocate(256);

  Wire(ByteChannel channel) {
    this.channel = channel;
  }

  /** A buffer to put a body into. */
  static ByteBuffer frame(byte type, int bodyBytes) {
    return ByteBuffer.allocate(Integer.BYTES + 1 + bodyBytes).putInt(0).put(type);
  }

  static ByteBuffer accepted(int bodyBytes) {
    return frame(ACCEPTED, bodyBytes);
  }

  static ByteBuffer refusal(Throwable cause) {
    byte[] text = describe(cause).getBytes(UTF_8);
    return frame(cause instanceof FencedException ? FENCED : REFUSED, text.length).put(text);
  }

  /** The message alone if it was written for people, and else with the exception's name. */
  static String describe(Throwable cause) {
    boolean plain = cause.getClass() == IOException.class || cause instanceof FencedException;
    return plain ? String.valueOf(cause.getMessage()) : cause.toString();
  }

  /** Sends a frame, and empties its body so that it can be filled again. */
  void write(ByteBuffer frame) throws IOException {
    frame.flip().putInt(0, frame.limit() - Integer.BYTES);
    while (frame.hasRemaining()) {
      channel.write(frame);
    }
    frame.clear().position(Integer.BYTES + 1);
  }

  /** The next frame from its type on; valid until the next read. */
  ByteBuffer read() throws IOException {
    int length = fill(Integer.BYTES).getInt();
    if (length < 1 || length > MAX_FRAME_BYTES) {
      throw new IOException("a frame has %d bytes, not 1 to %d".formatted(length, MAX_FRAME_BYTES));
    }
    return fill(length);
  }

  /** The body of the next answer; a refusal is thrown. */
  ByteBuffer readAnswer() throws IOException {
    ByteBuffer answer = read();
    return switch (answer.get()) {
      case ACCEPTED -> answer;
      case FENCED -> throw new FencedException(UTF_8.decode(answer).toString());
      default -> throw new IOException(UTF_8.decode(answer).toString());
    };
  }

  private ByteBuffer fill(int bytes) throws IOException {
    if (received.capacity() < bytes) {
      received = ByteBuffer.allocate(bytes + bytes / 8);
    }
    received.clear().limit(bytes);
    while (received.hasRemaining()) {
      if (channel.read(received) < 0) {
        throw new EOFException("the other node closed the stream");
      }
    }
    return received.flip();
  }

  void close() {
    try {
      channel.close();
    } catch (IOException alreadyBroken) {
      return;
    }
  }
}
