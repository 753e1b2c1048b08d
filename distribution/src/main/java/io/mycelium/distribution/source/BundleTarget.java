package io.mycelium.distribution.source;

import io.mycelium.distribution.bundle.ContentLayout;
import java.nio.file.Path;

/** A trusted source that bundles can be put into. */
public interface BundleTarget extends AutoCloseable {
  /**
   * Puts a bundle where sources of this kind look for it. Blocks. A bundle appears whole or not at
   * all. An existing copy of the bundle is not overwritten, since many repositories refuse that.
   *
   * @return false if it was there already
   * @throws SourceException if it can't be put there
   */
  boolean put(ContentLayout layout, Path file);

  @Override
  void close();
}
