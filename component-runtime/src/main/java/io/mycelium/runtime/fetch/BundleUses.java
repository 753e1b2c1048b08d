package io.mycelium.runtime.fetch;

import io.mycelium.distribution.Digest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The bundles that a node's slots use or are about to use. The manager updates the set; the disk
 * cache checks it, on other threads, before it deletes a bundle.
 */
public final class BundleUses {
  private final Map<Digest, Integer> slots = new ConcurrentHashMap<>();

  /** Whether a slot uses the bundle. */
  public boolean holds(Digest root) {
    return slots.containsKey(root);
  }

  public void begin(Digest root) {
    slots.merge(root, 1, Integer::sum);
  }

  public void end(Digest root) {
    slots.computeIfPresent(root, (any, count) -> count == 1 ? null : count - 1);
  }
}
