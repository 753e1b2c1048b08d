package io.mycelium.distribution.cache;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rehashes single chunks when a peer reports that they arrived corrupt. Repairs are left to {@link
 * CacheScrubber}.
 */
public final class ChunkRecheck {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkRecheck.class);
  private static final int BUFFER_BYTES = 64 << 10;

  private final ComponentDiskCache cache;

  /** Reads the chunks of one cache. */
  public ChunkRecheck(ComponentDiskCache cache) {
    this.cache = cache;
  }

  /** The digest of a chunk as it would be sent now; empty if the chunk is absent. Blocks. */
  public Optional<Digest> digest(Digest root, int chunk) {
    Optional<SharedContent> shared = cache.share(root);
    if (shared.isEmpty()) {
      return Optional.empty();
    }
    try (SharedContent content = shared.get()) {
      if (chunk < 0 || chunk >= content.layout().chunkCount() || !content.present().has(chunk)) {
        return Optional.empty();
      }
      ContentLayout.Span span = content.layout().span(chunk);
      MessageDigest sha256 = Digest.sha256();
      content.send(span, (file, position, count) -> update(sha256, file, position, count));
      Digest actual = Digest.ofRaw(sha256.digest());
      if (!actual.equals(span.digest())) {
        LOG.warn("chunk {} of {} is corrupt, as reported by a peer", chunk, root);
      }
      return Optional.of(actual);
    } catch (IOException e) {
      LOG.warn("chunk {} of {} can't be read again: {}", chunk, root, e.toString());
      return Optional.empty();
    }
  }

  private static void update(MessageDigest sha256, FileChannel file, long position, long count)
      throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    long next = position;
    while (next < position + count) {
      buffer.clear().limit((int) Math.min(BUFFER_BYTES, position + count - next));
      int read = file.read(buffer, next);
      if (read < 0) {
        throw new IOException("the file ends at byte " + file.size());
      }
      sha256.update(buffer.flip());
      next += read;
    }
  }
}
