package io.mycelium.runtime.lifecycle;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import org.jspecify.annotations.Nullable;

/** A request for a lease, without its reply address. */
public record LeaseRequest(
    VersionRange range,
    Asked asked,
    long incarnation,
    String suspicion,
    @Nullable Version adopted) {
  /**
   * Identifies a request for a lease.
   *
   * @param component the requested component
   * @param holder the task attempt that asked
   */
  public record Asked(ComponentId component, LeaseHolder holder) {}

  public LeaseHolder holder() {
    return asked.holder();
  }
}
