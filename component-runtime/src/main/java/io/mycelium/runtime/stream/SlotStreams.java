package io.mycelium.runtime.stream;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.runtime.port.StreamPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The streams and listeners of one slot, by handle. */
final class SlotStreams implements StreamPort, Registration {
  private static final Logger LOG = LoggerFactory.getLogger(SlotStreams.class);

  /** The most streams and listeners of one slot. */
  private static final int MAX_HANDLES = 1024;

  private record Handle(Object target, Registration end) {}

  private final StreamExchange exchange;
  private final ComponentId component;
  private final Map<Long, Handle> handles = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private volatile boolean closed;

  SlotStreams(StreamExchange exchange, ComponentId component) {
    this.exchange = exchange;
    this.component = component;
  }

  @Override
  public long open(String node, Kind kind, String name) {
    NodeId to = new NodeId(node);
    try {
      TimedLink link = exchange.open(to, component, kind, name);
      return keep(link, link::close);
    } catch (IOException e) {
      throw failure("can't reach %s on node %s: %s".formatted(component, to.shortForm(), text(e)));
    }
  }

  @Override
  public long listen(Kind kind) {
    StreamListener listener = new StreamListener();
    return keep(listener, exchange.listen(component, kind, listener));
  }

  @Override
  public Optional<Accepted> accept(long listener) {
    while (target(listener) instanceof StreamListener waiting) {
      StreamListener.Incoming next = waiting.take().orElse(null);
      if (next == null) {
        break;
      }
      try {
        long stream = keep(next.link(), next.link()::close);
        return Optional.of(new Accepted(stream, next.from(), next.name()));
      } catch (UncheckedIOException e) {
        LOG.warn("{} can't accept a stream: {}", component, e.getMessage());
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<byte[]> read(long stream, Duration timeout) {
    try {
      return link(stream).read(timeout);
    } catch (IOException e) {
      close(stream, false);
      throw failure(text(e));
    }
  }

  @Override
  public void write(long stream, byte[] chunk, Duration timeout) {
    if (chunk.length > MAX_CHUNK_BYTES) {
      throw new IllegalArgumentException(
          "a chunk has %d bytes, the limit is %d".formatted(chunk.length, MAX_CHUNK_BYTES));
    }
    try {
      link(stream).write(chunk, timeout);
    } catch (IOException e) {
      close(stream, false);
      throw failure(text(e));
    }
  }

  @Override
  public void close(long handle, boolean finished) {
    Handle open = handles.remove(handle);
    if (open == null) {
      return;
    }
    try (Registration _ = open.end()) {
      if (finished && open.target() instanceof TimedLink link) {
        link.finish();
      }
    } catch (IOException otherEndClosedFirst) {
      return;
    }
  }

  @Override
  public void close() {
    closed = true;
    handles.keySet().forEach(handle -> close(handle, false));
  }

  private long keep(Object target, Registration end) {
    long handle = numbers.incrementAndGet();
    handles.put(handle, new Handle(target, end));
    // Checked after the put, so that either this call or the unload closes it.
    if (closed || handles.size() > MAX_HANDLES) {
      close(handle, false);
      throw failure(
          closed
              ? "the slot is unloaded"
              : "the slot has %d open streams, which is the limit: close some"
                  .formatted(MAX_HANDLES));
    }
    return handle;
  }

  private @Nullable Object target(long handle) {
    Handle open = handles.get(handle);
    return open == null ? null : open.target();
  }

  private TimedLink link(long stream) throws IOException {
    if (target(stream) instanceof TimedLink link) {
      return link;
    }
    throw new IOException("the stream is closed");
  }

  private static String text(IOException failure) {
    // TLS reports a channel that this end has closed as "(unexpected_message) null".
    boolean closedHere =
        failure instanceof SSLException && failure.getCause() instanceof ClosedChannelException;
    String message = failure.getMessage();
    return closedHere || message == null ? "the connection is closed" : message;
  }

  private static UncheckedIOException failure(String text) {
    return new UncheckedIOException(text, new IOException(text));
  }
}
