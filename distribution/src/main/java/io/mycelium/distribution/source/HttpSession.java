package io.mycelium.distribution.source;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.bundle.ContentLayout;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads one bundle from a web server: by ranges if the server has them, otherwise as one stream
 * that is skipped forward and, a limited number of times, started again.
 */
final class HttpSession extends AnsweringSession {
  private final Supplier<List<BundleAddresses.Place>> places;
  private final HttpExchange exchange;
  private final int maxRestarts;
  private final ContentLayout layout;

  private URI address = URI.create("");
  private @Nullable URI pieces;
  private @Nullable ChunkRanges ranges;
  private long contentStart;
  private @Nullable InputStream stream;
  private long streamPosition;
  private int restarts;

  /**
   * A session that has not connected yet.
   *
   * @param places the possible addresses of the bundle file, best first; may ask the server
   * @param maxRestarts how often a server that ignores ranges is read again from the start
   */
  HttpSession(
      Supplier<List<BundleAddresses.Place>> places,
      HttpExchange exchange,
      int maxRestarts,
      ContentLayout layout) {
    this.places = places;
    this.exchange = exchange;
    this.maxRestarts = maxRestarts;
    this.layout = layout;
  }

  @Override
  public ChunkSet available() {
    var _ = connected();
    return ChunkSet.all(layout.chunkCount());
  }

  private ChunkRanges connected() {
    if (ranges == null) {
      connect();
      ranges = new ChunkRanges(exchange, address, contentStart, layout);
    }
    return ranges;
  }

  private void connect() {
    SourceException first = null;
    for (BundleAddresses.Place candidate : places.get()) {
      address = candidate.bundle();
      pieces = candidate.pieces();
      try {
        probe();
        return;
      } catch (SourceException e) {
        if (e.isTemporary()) {
          // Another name would get the same answer.
          throw e;
        }
        if (first == null) {
          first = e;
        } else {
          first.addSuppressed(e);
        }
      }
    }
    throw first == null ? new SourceException("no name for " + layout.name()) : first;
  }

  private void probe() {
    HttpExchange.Answer answer = exchange.get(address, 0, 0);
    if (answer.fileBytes().isEmpty()) {
      throw new SourceException("%s does not report its length".formatted(address));
    }
    contentStart = BundleFiles.contentStart(answer.fileBytes().getAsLong(), layout);
    if (answer.status() == 200) {
      stream = answer.body();
      streamPosition = 0;
    } else {
      drain(answer.body());
    }
  }

  /** Reads the one byte that is left, so that the connection can be used again. */
  private static void drain(InputStream body) {
    try (body) {
      body.readNBytes(1);
    } catch (IOException e) {
      throw new SourceException("cannot read an answer: " + e, e);
    }
  }

  @Override
  public boolean isSequential() {
    return stream != null;
  }

  @Override
  public long bytesInVain(int index) {
    if (stream == null) {
      return 0;
    }
    long first = contentStart + layout.span(index).offset();
    return first - Math.max(contentStart, first < streamPosition ? 0 : streamPosition);
  }

  @Override
  public Optional<ContentParts> parts() {
    return stream == null
        ? Optional.of(new HttpParts(exchange, address, pieces, contentStart))
        : Optional.empty();
  }

  @Override
  public void prefetch(List<Integer> chunks) {
    if (stream == null) {
      connected().prefetch(chunks);
    }
  }

  @Override
  public void fetch(int index, ByteBuffer target) {
    try {
      if (stream == null) {
        connected().fetch(index, target);
      } else {
        fetchFromStream(contentStart + layout.span(index).offset(), target);
      }
    } catch (EOFException e) {
      String how = Objects.requireNonNullElse(e.getMessage(), "at its beginning");
      throw new SourceException("%s broke off in chunk %d %s".formatted(address, index, how), e);
    } catch (IOException e) {
      throw new SourceException("%s broke off in chunk %d: %s".formatted(address, index, e), e);
    }
  }

  private void fetchFromStream(long first, ByteBuffer target) throws IOException {
    InputStream open = stream;
    if (open == null || first < streamPosition) {
      open = restart();
    }
    open.skipNBytes(first - streamPosition);
    streamPosition = first;
    int length = target.remaining();
    connected().fill(open, target);
    streamPosition += length;
  }

  private InputStream restart() throws IOException {
    restarts++;
    if (restarts > maxRestarts) {
      throw new SourceException(
          "%s ignores range requests and was read from the start %d times, which is the limit"
              .formatted(address, maxRestarts));
    }
    InputStream old = stream;
    if (old != null) {
      old.close();
    }
    InputStream opened = exchange.get(address, 0, contentStart + layout.contentBytes() - 1).body();
    stream = opened;
    streamPosition = 0;
    return opened;
  }

  @Override
  public long receivedBytes() {
    return exchange.receivedBytes();
  }

  @Override
  protected void end() {
    exchange.close();
  }
}
