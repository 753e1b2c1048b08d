package io.mycelium.runtime.fetch;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.peer.RateClass;

/**
 * A release that a node was ordered to fetch or load.
 *
 * @param component the component
 * @param version its release
 * @param root the root digest of its content
 * @param generation the generation of its slot; 0 for a copy that is not to be loaded
 * @param isolation the minimum isolation that the instance asks for
 */
public record Wanted(
    ComponentId component, Version version, Digest root, long generation, Isolation isolation) {
  /** A release for which the instance asks for no extra isolation. */
  public Wanted(ComponentId component, Version version, Digest root, long generation) {
    this(component, version, root, generation, Isolation.LAYER);
  }

  /** The download's priority: a spare copy must not slow down a bundle that a slot waits for. */
  RateClass rateClass() {
    return generation == 0 ? RateClass.BACKGROUND : RateClass.NORMAL;
  }
}
