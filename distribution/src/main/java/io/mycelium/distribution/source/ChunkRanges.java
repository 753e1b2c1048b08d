package io.mycelium.distribution.source;

import io.mycelium.distribution.bundle.ContentLayout;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Reads the chunks of a bundle file by range requests. Neighbouring chunks share a request, and the
 * next requests are sent while one is being read. Nothing is buffered here: what is not read yet
 * waits in the connection. One thread at a time uses it.
 */
final class ChunkRanges {
  private static final int MAX_OPEN = 8;

  /** The next range is requested when the open ones have less than this and a chunk left. */
  private static final long AHEAD_BYTES = 4 << 20;

  /** Ranges start short, because peers may still turn up and make the rest of one useless. */
  private static final long FIRST_RANGE_BYTES = 1 << 20;

  private static final int GROWTH = 8;
  private static final int BLOCK_BYTES = 64 << 10;

  /** A request for consecutive chunks, of which those before {@code next} were read. */
  private static final class Range {
    final CompletableFuture<InputStream> body;
    final int last;
    int next;

    Range(int first, int last, CompletableFuture<InputStream> body) {
      this.next = first;
      this.last = last;
      this.body = body;
    }
  }

  private final HttpExchange exchange;
  private final URI address;
  private final long contentStart;
  private final ContentLayout layout;
  private final List<Range> open = new ArrayList<>();
  private final byte[] block = new byte[BLOCK_BYTES];
  private long maxRangeBytes = FIRST_RANGE_BYTES;

  ChunkRanges(HttpExchange exchange, URI address, long contentStart, ContentLayout layout) {
    this.exchange = exchange;
    this.address = address;
    this.contentStart = contentStart;
    this.layout = layout;
  }

  /** Requests the first of these chunks, and closes the ranges that are of no more use. */
  void prefetch(List<Integer> chunks) {
    BitSet requested = new BitSet();
    for (Range range : List.copyOf(open)) {
      if (chunks.contains(range.next)) {
        requested.set(range.next, range.last + 1);
      } else {
        close(range);
        maxRangeBytes = FIRST_RANGE_BYTES;
      }
    }
    for (int i = 0; i < chunks.size() && hasRoom(); i++) {
      int first = chunks.get(i);
      if (!requested.get(first)) {
        int last = lastOfRange(chunks.subList(i, chunks.size()), requested);
        requested.set(first, last + 1);
        var _ = request(first, last);
      }
    }
  }

  private boolean hasRoom() {
    long left = 0;
    for (Range range : open) {
      left += bytes(range.next, range.last);
    }
    return open.size() < MAX_OPEN && left < AHEAD_BYTES + layout.longestChunkBytes();
  }

  private int lastOfRange(List<Integer> chunks, BitSet requested) {
    int first = chunks.getFirst();
    int last = first;
    for (int next : chunks.subList(1, chunks.size())) {
      if (next != last + 1 || requested.get(next)) {
        break;
      }
      if (bytes(first, next) > maxRangeBytes) {
        maxRangeBytes *= GROWTH;
        break;
      }
      last = next;
    }
    return last;
  }

  /** Reads a chunk. If its range breaks off, as an idle one may, the chunk is requested again. */
  void fetch(int chunk, ByteBuffer target) throws IOException {
    int begin = target.position();
    for (Range range : List.copyOf(open)) {
      if (range.next == chunk) {
        try {
          read(range, target, true);
          return;
        } catch (IOException e) {
          target.position(begin);
        }
      }
    }
    read(request(chunk, chunk), target, false);
  }

  private void read(Range range, ByteBuffer target, boolean prefetched) throws IOException {
    boolean goesOn = false;
    try {
      InputStream body = range.body.join();
      fill(body, target);
      // Reading to the end gives the connection back to the pool.
      if (range.next == range.last && body.read() >= 0) {
        throw new SourceException(
            "%s sends more than the %d bytes of chunk %d"
                .formatted(address, layout.span(range.last).lengthBytes(), range.last));
      }
      goesOn = range.next++ < range.last;
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof SourceException failure)) {
        throw e;
      }
      if (prefetched && failure.getCause() instanceof IOException lost) {
        throw lost;
      }
      throw failure;
    } finally {
      if (!goesOn) {
        close(range);
      }
    }
  }

  /** Fills a buffer from a body. */
  void fill(InputStream body, ByteBuffer target) throws IOException {
    int wanted = target.remaining();
    while (target.hasRemaining()) {
      int count = body.read(block, 0, Math.min(block.length, target.remaining()));
      if (count < 0) {
        throw new EOFException(
            "after %d of %d bytes".formatted(wanted - target.remaining(), wanted));
      }
      target.put(block, 0, count);
    }
  }

  private Range request(int first, int last) {
    long offset = contentStart + layout.span(first).offset();
    long end = offset + bytes(first, last) - 1;
    Range range =
        new Range(
            first,
            last,
            CompletableFuture.supplyAsync(() -> body(offset, end), Thread::startVirtualThread));
    open.add(range);
    return range;
  }

  private InputStream body(long first, long last) {
    HttpExchange.Answer answer = exchange.get(address, first, last);
    if (answer.status() != 206) {
      HttpExchange.discard(answer.body());
      throw new SourceException("%s no longer honours range requests".formatted(address));
    }
    return answer.body();
  }

  private void close(Range range) {
    open.remove(range);
    var _ = range.body.thenAccept(HttpExchange::discard);
  }

  private long bytes(int first, int last) {
    ContentLayout.Span end = layout.span(last);
    return end.offset() + end.lengthBytes() - layout.span(first).offset();
  }
}
