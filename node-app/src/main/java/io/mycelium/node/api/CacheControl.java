package io.mycelium.node.api;

import io.mycelium.api.ComponentId;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Report;
import java.util.Optional;

/** The disk cache of the node that is asked. Calls block; they are made on virtual threads. */
public interface CacheControl {
  /** The bundles on the disk. */
  Report list();

  /**
   * The bundles that a new one of this size would evict, and why the others stay.
   *
   * @param component the new bundle's component, which may have a limit of its own
   * @param comingBytes the size of its content; 0 for no new bundle, or for the size of the
   *     component's newest release
   */
  Report plan(Optional<ComponentId> component, long comingBytes);

  /**
   * Pins or unpins a bundle, named by its root, a prefix of that, or like {@code counter-1.0.0}.
   */
  Outcome pin(String bundle, boolean pinned, Principal who);

  /**
   * Deletes a bundle, unless a slot uses it, or it is pinned or being fetched.
   *
   * @param force whether to override the retention rules and the least number of copies
   */
  Outcome remove(String bundle, boolean force, Principal who);
}
