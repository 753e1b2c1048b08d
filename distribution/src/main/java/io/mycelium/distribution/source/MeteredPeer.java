package io.mycelium.distribution.source;

import io.mycelium.distribution.bundle.ContentLayout;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A peer behind a metered link. A requested chunk is sent at once, so it is charged at the request;
 * a withdrawn one stays charged, since it may still arrive. Bytes of a chunk that were local are
 * refunded on its arrival. When the budget is used up, the chunks in flight are received, and then
 * the peer is dropped.
 */
public final class MeteredPeer implements Source {
  private final Source peer;
  private final ByteBudget budget;

  /** The same peer within a budget. */
  public MeteredPeer(Source peer, ByteBudget budget) {
    this.peer = peer;
    this.budget = budget;
  }

  @Override
  public SourceId id() {
    return peer.id();
  }

  @Override
  public SourceKind kind() {
    return peer.kind();
  }

  @Override
  public SourceSession session(ContentLayout layout) {
    return new Session(layout, peer.session(layout));
  }

  private final class Session extends ForwardingSession {
    private final ContentLayout layout;
    private int onTheWay;
    private @Nullable SourceException refused;

    Session(ContentLayout layout, SourceSession session) {
      super(session);
      this.layout = layout;
    }

    @Override
    public synchronized void request(int chunk) {
      try {
        if (refused == null) {
          budget.take(layout.span(chunk).lengthBytes());
          onTheWay++;
          super.request(chunk);
        }
      } catch (SourceException e) {
        refused = e;
        endWhenAllCame();
      }
    }

    @Override
    public synchronized void cancel(int chunk) {
      super.cancel(chunk);
      came();
    }

    /** Counts an arrival. A withdrawn chunk may still arrive, and is then counted twice. */
    private void came() {
      onTheWay = Math.max(0, onTheWay - 1);
      endWhenAllCame();
    }

    /** Ends the session once no chunk is in flight, so that the reader stops waiting. */
    private void endWhenAllCame() {
      if (refused != null && onTheWay == 0) {
        super.close();
      }
    }

    @Override
    public Word next() {
      try {
        return super.next();
      } catch (SourceException e) {
        throw reason(e);
      }
    }

    private synchronized SourceException reason(SourceException ended) {
      return refused == null ? ended : refused;
    }

    @Override
    public void fetch(int chunk, ByteBuffer target) {
      super.fetch(chunk, target);
      budget.giveBack(reusedBytes());
      synchronized (this) {
        came();
      }
    }
  }
}
