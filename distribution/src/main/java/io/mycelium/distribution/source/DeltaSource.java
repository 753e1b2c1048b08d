package io.mycelium.distribution.source;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.delta.OlderContent;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * A source that is asked only for the bytes that this node lacks. Local bytes are found at any
 * offset, first in older versions of the component and then in other bundles.
 *
 * <p>This needs a piece list beside the bundle and a source that can read ranges; otherwise the
 * source is used directly.
 */
public final class DeltaSource implements Source {
  private final Source source;
  private final Function<Digest, List<OlderContent>> older;
  private final LongSupplier nanos;

  /**
   * The same source for a node that has other contents.
   *
   * @param older opens the older contents that may have bytes of a content, the most promising
   *     first
   * @param nanos a monotonic clock in nanoseconds
   */
  public DeltaSource(
      Source source, Function<Digest, List<OlderContent>> older, LongSupplier nanos) {
    this.source = source;
    this.older = older;
    this.nanos = nanos;
  }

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
    return new DeltaSession(
        layout, source.session(layout), () -> older.apply(layout.root()), nanos);
  }
}
