package io.mycelium.fleet.api;

import io.mycelium.api.ComponentId;
import java.util.List;

/**
 * An order to copy a release's bundle to nodes before any task needs it.
 *
 * @param zones the zones; empty for all that have nodes
 * @param copies the number of nodes in each zone
 */
public record PreheatOrder(ComponentId component, String version, List<String> zones, int copies) {
  /** The most copies in a zone. */
  public static final int MAX_COPIES = 64;

  /** Copies the list; refuses no copy and too many. */
  public PreheatOrder {
    zones = List.copyOf(zones);
    if (copies < 1 || copies > MAX_COPIES) {
      throw new IllegalArgumentException(
          "%d copies in each zone are not in 1 to %d".formatted(copies, MAX_COPIES));
    }
  }
}
