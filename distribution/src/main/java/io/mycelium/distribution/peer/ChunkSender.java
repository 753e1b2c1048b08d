package io.mycelium.distribution.peer;

import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.SharedContent;
import io.mycelium.distribution.peer.PeerRequests.Order;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Sends one client the chunks, parts and piece lists that it requests.
 *
 * @param allow is told how long the next step may take, before it begins
 */
record ChunkSender(
    Wire wire,
    SharedContent content,
    RateClass rateClass,
    PeerConnection.Environment environment,
    Consumer<Duration> allow) {

  void answer(Order.Ask ask) throws IOException {
    ContentLayout layout = content.layout();
    int chunk = ask.chunk();
    if (chunk < 0 || chunk >= layout.chunkCount() || !content.present().has(chunk)) {
      throw new ProtocolException(
          "chunk %d is not here, there is %s".formatted(chunk, content.present()));
    }
    ContentLayout.Span span = layout.span(chunk);
    switch (ask) {
      case Order.Send send -> {
        allow.accept(sendTime(span.lengthBytes()));
        wire.write(Frame.chunkHead(chunk, span.lengthBytes()));
        send(span.offset(), span.lengthBytes());
      }
      case Order.Describe describe -> describe(chunk, span);
      case Order.Pick(int picked, ByteBuffer parts) -> sendParts(picked, span, parts);
    }
  }

  private void describe(int chunk, ContentLayout.Span span) throws IOException {
    // The wait behind other clients must not count against this one.
    allow.accept(environment.settings().limits().idleTimeout());
    ByteBuffer frame = Frame.outline(chunk, environment.outlines().of(content, span));
    if (!environment.rate().isUnlimited()) {
      environment.rate().await(rateClass, frame.remaining());
    }
    allow.accept(sendTime(frame.remaining()));
    wire.write(frame);
  }

  private void sendParts(int chunk, ContentLayout.Span span, ByteBuffer parts) throws IOException {
    int bytes = checkedBytes(chunk, span, parts.duplicate());
    allow.accept(sendTime(bytes));
    wire.write(Frame.partsHead(chunk, bytes));
    while (parts.hasRemaining()) {
      int position = parts.getInt();
      send(span.offset() + position, parts.getInt());
    }
  }

  /**
   * The total length of the parts. They must be in order, so it can't exceed the chunk's length.
   */
  private static int checkedBytes(int chunk, ContentLayout.Span span, ByteBuffer parts)
      throws ProtocolException {
    int end = 0;
    int bytes = 0;
    while (parts.hasRemaining()) {
      int position = parts.getInt();
      int length = parts.getInt();
      if (position < end || length < 1 || length > span.lengthBytes() - position) {
        throw new ProtocolException(
            "%d bytes at %d are no part of chunk %d, which has %d, behind byte %d"
                .formatted(length, position, chunk, span.lengthBytes(), end));
      }
      end = position + length;
      bytes += length;
    }
    return bytes;
  }

  private void send(long offset, int lengthBytes) throws IOException {
    content.send(
        offset, lengthBytes, environment.rate().isUnlimited() ? wire::write : this::sendSlices);
  }

  private Duration sendTime(long bytes) {
    PeerLimits limits = environment.settings().limits();
    return limits.sendTimeout().plusMillis(1_000L * bytes / limits.minBytesPerSecond());
  }

  private void sendSlices(FileChannel file, long position, long count) throws IOException {
    for (long done = 0; done < count; done += SendingRate.SLICE_BYTES) {
      long slice = Math.min(SendingRate.SLICE_BYTES, count - done);
      // The wait for the rate limit must not count against the client.
      allow.accept(environment.settings().limits().idleTimeout());
      environment.rate().await(rateClass, slice);
      allow.accept(sendTime(slice));
      wire.write(file, position + done, slice);
    }
  }
}
