package io.mycelium.distribution.source;

import io.mycelium.distribution.bundle.ContentLayout;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A peer over a link that costs. What it is asked for is on its way at once, so a chunk counts when
 * it is asked for; one that is taken back stays counted, for it may come nevertheless. What this
 * node had of a chunk is given back when it came. When the budget is used up, what is on its way
 * still comes, and then the peer is let go.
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

    /** One that was taken back may come nevertheless, and is counted twice then. */
    private void came() {
      onTheWay = Math.max(0, onTheWay - 1);
      endWhenAllCame();
    }

    /** Whoever waits for the next word hears that none will come. */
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
