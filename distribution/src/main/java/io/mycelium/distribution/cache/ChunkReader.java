package io.mycelium.distribution.cache;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;

/** Reads chunks of a bundle's content and hashes them. Not safe for use by several threads. */
final class ChunkReader implements Closeable {
  private final ContentFiles.Reader content;
  private final ByteBuffer buffer;

  ChunkReader(BundleFolder folder, ContentLayout layout) {
    this.content = folder.content(layout).reader();
    this.buffer = ByteBuffer.allocate(layout.longestChunkBytes());
  }

  /** The bytes of a chunk; valid until the next call. */
  ByteBuffer read(ContentLayout.Span span) throws IOException {
    buffer.clear().limit(span.lengthBytes());
    content.read(buffer, span.offset());
    return buffer.flip();
  }

  /** The digest of a chunk as it is on disk. */
  Digest digest(ContentLayout.Span span) throws IOException {
    return Digest.of(read(span));
  }

  /** Whether a chunk is on disk as the manifest states it; one that can't be read is not. */
  boolean has(ContentLayout.Span span) throws ClosedChannelException {
    return rot(span).isEmpty();
  }

  /**
   * Describes a corrupt chunk for a message: its actual digest, or why it can't be read.
   *
   * @return empty if the chunk matches the manifest
   * @throws ClosedChannelException if the reading thread is interrupted, which does not mean that
   *     the chunk is corrupt
   */
  Optional<String> rot(ContentLayout.Span span) throws ClosedChannelException {
    try {
      Digest actual = digest(span);
      return actual.equals(span.digest()) ? Optional.empty() : Optional.of(actual.hex());
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      return Optional.of("unreadable, " + e);
    }
  }

  @Override
  public void close() throws IOException {
    content.close();
  }
}
