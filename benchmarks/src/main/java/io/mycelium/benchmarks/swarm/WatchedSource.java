package io.mycelium.benchmarks.swarm;

import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.ForwardingSession;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.source.SourceSession;

/**
 * A source that reports each request for a chunk.
 *
 * @param onRequest runs before each request; must be quick
 */
record WatchedSource(Source source, Runnable onRequest) implements Source {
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
    return new ForwardingSession(source.session(layout)) {
      @Override
      public void request(int chunk) {
        onRequest.run();
        super.request(chunk);
      }
    };
  }
}
