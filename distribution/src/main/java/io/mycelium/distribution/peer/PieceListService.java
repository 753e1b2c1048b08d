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
 * Says what chunks are made of. To cut a chunk costs more than to send it, and the answer is short:
 * so that nobody can keep a node busy with it, all clients together have a quarter of its
 * processors, but at least one, and are served in turn.
 */
final class PieceListService {
  private final Semaphore processors =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 4), true);

  /** The pieces of a chunk that is there. */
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
