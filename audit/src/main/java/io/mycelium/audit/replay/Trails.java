package io.mycelium.audit.replay;

import io.mycelium.fleet.api.ResourceKind;
import java.util.List;
import java.util.Optional;

/** The audit's list of the kinds of resource that users add by name. */
public final class Trails {
  /** One trail for each kind, in the order in which messages name them. */
  public static final List<Trail> ALL =
      List.of(new JobTrail(), new ScheduleTrail(), new ServiceTrail(), new ResidentTrail());

  private Trails() {}

  /** The trail of a kind, if it has one. */
  public static Optional<Trail> of(ResourceKind kind) {
    return ALL.stream().filter(trail -> trail.kind() == kind).findFirst();
  }
}
