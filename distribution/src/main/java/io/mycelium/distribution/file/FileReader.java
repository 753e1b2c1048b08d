package io.mycelium.distribution.file;

import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.SharedContent;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceSession;
import io.mycelium.distribution.swarm.TransferLimits;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads a range of a file in order, from this node or from a peer, and verifies each chunk. */
public final class FileReader {
  private static final TransferLimits SWARM = TransferLimits.defaults();
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(20);

  /** Keeps a link with a long round trip busy. */
  private static final int CHUNKS_AHEAD = 8;

  private final ContentLayout layout;
  private final long end;
  private final OutputStream out;
  private final ByteBuffer buffer;
  private final boolean verifies;
  private final Set<SourceId> wrongSenders = new HashSet<>();
  private long position;

  /** The factor on a chunk's time. It doubles at each timeout, since many may share a slow link. */
  private int patience = 1;

  /** A reader of the bytes from {@code start} up to, but without, {@code end}. */
  public FileReader(ContentLayout layout, long start, long end, OutputStream out) {
    this(layout, start, end, out, true);
  }

  private FileReader(
      ContentLayout layout, long start, long end, OutputStream out, boolean verifies) {
    this.verifies = verifies;
    this.layout = layout;
    this.position = start;
    this.end = end;
    this.out = out;
    this.buffer = ByteBuffer.allocate(layout.longestChunkBytes());
  }

  /** A reader up to the end of a file, for an output that verifies the whole file itself. */
  static FileReader unverified(StoredFile file, long start, OutputStream out) {
    return new FileReader(FileChunks.withoutDigests(file), start, file.sizeBytes(), out, false);
  }

  /** The position of the next byte to write. */
  public long position() {
    return position;
  }

  /** Whether the whole range was written. */
  public boolean isDone() {
    return position >= end;
  }

  /** How many peers have sent wrong bytes for the next chunk. */
  public int wrongSenders() {
    return wrongSenders.size();
  }

  private int chunkAt(long offset) {
    return (int) (offset / buffer.capacity());
  }

  private ByteBuffer emptyFor(int chunk) {
    return buffer.clear().limit(layout.span(chunk).lengthBytes());
  }

  /** Continues from a local copy, up to a chunk that is damaged; throws if the output does. */
  @SuppressWarnings("ThreadPriorityCheck") // Virtual threads are not preempted.
  public void from(SharedContent content) throws IOException {
    while (!isDone() && read(content, chunkAt(position)) && write(chunkAt(position))) {
      Thread.yield();
    }
  }

  private boolean read(SharedContent content, int chunk) {
    try {
      content.read(emptyFor(chunk), layout.span(chunk).offset());
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Continues from a peer.
   *
   * @throws SourceException if the peer fails, or sends a wrong chunk
   */
  public void from(Source peer) throws IOException {
    from(peer, SWARM.chunkTimeout().plusSeconds(buffer.capacity() / SWARM.minBytesPerSecond()));
  }

  /** The same with the time for a chunk, before any timeout has extended it. */
  void from(Source peer, Duration chunkLimit) throws IOException {
    try (SourceSession session = peer.session(layout)) {
      inTime(
          session,
          CONNECT_LIMIT,
          () -> {
            if (!session.available().isComplete()) {
              throw new SourceException("it has only a part of " + layout.name());
            }
          });
      int requested = chunkAt(position);
      while (!isDone()) {
        int chunk = chunkAt(position);
        while (requested <= Math.min(chunk + CHUNKS_AHEAD, chunkAt(end - 1))) {
          session.request(requested++);
        }
        inTime(session, chunkLimit.multipliedBy(patience), () -> receive(session, chunk));
        if (!write(chunk)) {
          wrongSenders.add(peer.id());
          throw new SourceException(
              "it sent a damaged chunk %d of %s".formatted(chunk, layout.name()));
        }
      }
    }
  }

  private void receive(SourceSession session, int chunk) {
    if (!session.next().equals(new SourceSession.Word.Coming(chunk))) {
      throw new SourceException("it did not send chunk %d of %s".formatted(chunk, layout.name()));
    }
    session.fetch(chunk, emptyFor(chunk));
  }

  private void inTime(SourceSession session, Duration limit, Runnable step) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    var _ =
        ended
            .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionally(
                _ -> {
                  session.close();
                  return null;
                });
    try {
      step.run();
    } finally {
      if (!ended.complete(null)) {
        patience = Math.min(2 * patience, SWARM.maxPatience());
      }
    }
  }

  private boolean write(int chunk) throws IOException {
    ContentLayout.Span span = layout.span(chunk);
    if (verifies && !FileChunks.matches(span.digest(), buffer.array(), span.lengthBytes())) {
      return false;
    }
    wrongSenders.clear();
    long until = Math.min(end, span.offset() + span.lengthBytes());
    out.write(buffer.array(), (int) (position - span.offset()), (int) (until - position));
    position = until;
    return true;
  }
}
