package io.mycelium.distribution.peer;

import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.SharedContent;
import io.mycelium.distribution.delta.FastCdc;
import io.mycelium.distribution.delta.PieceList;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;

/**
 * Computes the piece lists of chunks. Cutting a chunk costs more than sending it, and the answer is
 * short. To keep clients from overloading a node this way, they share a quarter of its processors,
 * but at least one, and are served in turn.
 */
final class PieceListService {
  private final Semaphore processors =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 4), true);

  /** The piece list of a chunk that is present. */
  ByteBuffer of(SharedContent content, ContentLayout.Span span) throws IOException {
    try {
      processors.acquire();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for a processor");
    }
    try {
      return PieceList.of(
              (target, position) -> content.read(target, span.offset() + position),
              span.lengthBytes(),
              FastCdc.forContent(content.contentBytes()))
          .entries();
    } finally {
      processors.release();
    }
  }
}
