package io.mycelium.distribution.cache;

import io.mycelium.distribution.Digest;
import java.nio.file.Path;

/**
 * One use of a tree that was unpacked from a bundle.
 *
 * @param release ends the use, after which the cache may delete the tree; safe to repeat
 */
public record CachedTree(Path path, Runnable release) {

  /** The bundle that it was unpacked from. */
  public Digest root() {
    return Trees.rootOf(path);
  }
}
