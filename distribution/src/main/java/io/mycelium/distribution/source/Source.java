package io.mycelium.distribution.source;

import io.mycelium.distribution.bundle.ContentLayout;

/**
 * A source of a bundle's bytes. No source is trusted for content: each chunk is compared with the
 * digest in the signed manifest before it is written.
 */
public interface Source {
  /** The source's name in reports and blame. */
  SourceId id();

  /** Whether it is a peer or a trusted source. */
  SourceKind kind();

  /** A session for one bundle. This does not block and contacts nobody. */
  SourceSession session(ContentLayout layout);
}
