package io.mycelium.storage.replication;

import static io.mycelium.storage.volume.VolumeException.FIELDS;

import io.mycelium.api.json.Json;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.support.Fields;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.Map;

/** Whole reads and writes on blocking channels, and the JSON frames with which streams begin. */
final class Wire {
  private static final int MAX_FRAME_BYTES = 1 << 20;

  private Wire() {}

  static ByteBuffer read(ByteChannel channel, int length) throws IOException {
    return ByteBuffer.wrap(bytes(channel, length));
  }

  static byte[] bytes(ByteChannel channel, int length) throws IOException {
    byte[] bytes = new byte[length];
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    while (buffer.hasRemaining()) {
      if (channel.read(buffer) < 0) {
        throw new EOFException("the other end has closed the connection");
      }
    }
    return bytes;
  }

  /** Reads as many bytes as the other end has announced, if that is within a limit. */
  static byte[] bytes(ByteChannel channel, long length, int limit) throws IOException {
    if (length < 0 || length > limit) {
      throw new IOException("a message has %d bytes, the limit is %d".formatted(length, limit));
    }
    return bytes(channel, (int) length);
  }

  static void write(ByteChannel channel, ByteBuffer... buffers) throws IOException {
    for (ByteBuffer buffer : buffers) {
      while (buffer.hasRemaining()) {
        var _ = channel.write(buffer);
      }
    }
  }

  static void send(ByteChannel channel, Map<String, ?> frame) throws IOException {
    byte[] json = Json.bytes(frame);
    write(channel, ByteBuffer.allocate(4 + json.length).putInt(json.length).put(json).flip());
  }

  static void refuse(ByteChannel channel, VolumeException refusal) throws IOException {
    send(channel, Map.of("reason", refusal.reason(), "message", textOf(refusal)));
  }

  /** Reads a frame; throws it if it is a refusal. */
  static Fields receive(ByteChannel channel) throws IOException {
    Fields frame = FIELDS.read(bytes(channel, read(channel, 4).getInt(), MAX_FRAME_BYTES));
    if (frame.has("reason")) {
      throw new VolumeException(
          VolumeException.Reason.valueOf(frame.text("reason")), frame.text("message"));
    }
    return frame;
  }

  static void close(Closeable channel) {
    try {
      channel.close();
    } catch (IOException e) {
      // Nothing more is sent either way.
    }
  }

  static String textOf(Exception failure) {
    return failure.getMessage() == null ? failure.toString() : failure.getMessage();
  }

  static VolumeException unavailable(String message) {
    return VolumeException.unavailable(message);
  }
}
