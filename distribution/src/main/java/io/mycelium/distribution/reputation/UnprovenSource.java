package io.mycelium.distribution.reputation;

import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.ForwardingSession;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.source.SourceSession;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Limits the requests to an unproven source. It is asked for one chunk at first, and later for as
 * many at once as it has delivered; further requests wait here. So a source that starts with wrong
 * bytes wastes only a chunk or two.
 *
 * @param source the source itself
 */
public record UnprovenSource(Source source) implements Source {
  @Override
  public SourceId id() {
    return source.id();
  }

  @Override
  public SourceKind kind() {
    return source.kind();
  }

  @Override
  public SourceSession session(ContentLayout layout) {
    return new Session(source.session(layout));
  }

  private static final class Session extends ForwardingSession {
    private final Deque<Integer> waiting = new ArrayDeque<>();
    private int onTheWay;
    private int delivered;

    Session(SourceSession session) {
      super(session);
    }

    @Override
    public synchronized void request(int chunk) {
      waiting.addLast(chunk);
      ask();
    }

    @Override
    public synchronized void cancel(int chunk) {
      if (!waiting.remove(chunk)) {
        super.cancel(chunk);
        answered();
      }
    }

    @Override
    public void fetch(int chunk, ByteBuffer target) {
      super.fetch(chunk, target);
      synchronized (this) {
        delivered++;
        answered();
      }
    }

    private void answered() {
      // A withdrawn chunk may still arrive, and is then counted twice.
      onTheWay = Math.max(0, onTheWay - 1);
      ask();
    }

    private void ask() {
      while (!waiting.isEmpty() && onTheWay < Math.max(1, delivered)) {
        onTheWay++;
        super.request(waiting.removeFirst());
      }
    }
  }
}
