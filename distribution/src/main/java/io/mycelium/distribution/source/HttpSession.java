package io.mycelium.distribution.source;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.bundle.ContentLayout;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.util.List;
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
  private boolean connected;
  private long contentStart;
  private @Nullable InputStream stream;
  private long streamPosition;
  private int restarts;

  /**
   * A session that has not connected yet.
   *
   * @param places where the bundle file may be, best first; may ask the server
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
    if (!connected) {
      connect();
      connected = true;
    }
    return ChunkSet.all(layout.chunkCount());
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
  public void fetch(int index, ByteBuffer target) {
    long first = contentStart + layout.span(index).offset();
    try {
      if (stream == null) {
        fetchRange(index, first, target);
      } else {
        fetchFromStream(index, first, target);
      }
    } catch (IOException e) {
      throw new SourceException("%s broke off in chunk %d: %s".formatted(address, index, e), e);
    }
  }

  private void fetchRange(int index, long first, ByteBuffer target) throws IOException {
    long last = first + target.remaining() - 1;
    HttpExchange.Answer answer = exchange.get(address, first, last);
    if (answer.status() != 206) {
      answer.body().close();
      throw new SourceException("%s no longer honours range requests".formatted(address));
    }
    try (InputStream body = answer.body()) {
      fill(index, body, target);
      // Reading to the end gives the connection back to the pool.
      if (body.read() >= 0) {
        throw new SourceException(
            "%s sends more than the %d bytes of chunk %d"
                .formatted(address, layout.span(index).lengthBytes(), index));
      }
    }
  }

  private void fetchFromStream(int index, long first, ByteBuffer target) throws IOException {
    InputStream open = stream;
    if (open == null || first < streamPosition) {
      open = restart();
    }
    open.skipNBytes(first - streamPosition);
    streamPosition = first;
    int length = target.remaining();
    fill(index, open, target);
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

  private void fill(int index, InputStream body, ByteBuffer target) throws IOException {
    int wanted = target.remaining();
    ReadableByteChannel channel = Channels.newChannel(body);
    while (target.hasRemaining()) {
      if (channel.read(target) < 0) {
        throw new SourceException(
            "%s broke off in chunk %d after %d of %d bytes"
                .formatted(address, index, wanted - target.remaining(), wanted));
      }
    }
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
