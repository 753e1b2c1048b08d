package io.mycelium.fleet.api;

import io.mycelium.api.ComponentId;
import java.util.List;

/**
 * An order that sets a component's update policy.
 *
 * @param policy {@code manual}, {@code patch}, {@code minor} or {@code always}
 * @param windows the times for updates, such as {@code Mon-Fri 22:00-04:00 Europe/Berlin}; empty
 *     for any time
 * @param from the version to count from; empty for the fleet's current one
 */
public record PolicyOrder(ComponentId component, String policy, List<String> windows, String from) {
  /** Copies the list. */
  public PolicyOrder {
    windows = List.copyOf(windows);
  }
}
