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
   * The bundles that would be deleted, and why the others stay, if one of this size came now.
   *
   * @param component whose bundle; it may have a limit of its own
   * @param comingBytes its content; 0 when none comes, or as much as the newest of the component
   */
  Report plan(Optional<ComponentId> component, long comingBytes);

  /** Keeps a bundle, named by its root, by how that begins, or like {@code counter-1.0.0}. */
  Outcome pin(String bundle, boolean pinned, Principal who);

  /**
   * Deletes a bundle, unless a slot is made of it, or it is pinned or being fetched.
   *
   * @param force also when the retention rules or the floor of copies keep it
   */
  Outcome remove(String bundle, boolean force, Principal who);
}
