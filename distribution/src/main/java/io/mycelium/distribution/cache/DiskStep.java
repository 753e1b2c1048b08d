package io.mycelium.distribution.cache;

import java.io.IOException;

/**
 * A hook that is called before each change that a cache makes to its disk, so that a test can
 * simulate a crash at that point.
 */
@FunctionalInterface
interface DiskStep {
  /** A hook that does nothing. */
  DiskStep NONE = change -> {};

  /**
   * A change is about to be made.
   *
   * @param change a description of the change
   */
  void before(String change) throws IOException;
}
