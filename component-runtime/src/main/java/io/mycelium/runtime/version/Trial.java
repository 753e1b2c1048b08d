package io.mycelium.runtime.version;

import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import java.util.List;

/**
 * A version that a rollout is trying.
 *
 * @param version the version on trial
 * @param canaries the nodes that take it before all others do; none once all take it, and while no
 *     other may
 */
public record Trial(Version version, List<NodeId> canaries) {
  /** Copies the list. */
  public Trial {
    canaries = List.copyOf(canaries);
  }
}
