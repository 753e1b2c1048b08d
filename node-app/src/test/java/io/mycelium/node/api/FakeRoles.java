package io.mycelium.node.api;

import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The roles of a fleet whose one node is a ready rhizomorph. */
final class FakeRoles implements FleetRoles {
  private static final Resource NODE =
      new Resource(FakeFleet.NODE.value(), Map.of("kind", "rhizomorph", "ready", true));

  @Override
  public Report roles() {
    return new Report(Map.of(), List.of(NODE));
  }

  @Override
  public Outcome promote(NodeId node, @Nullable NodeId replaces, boolean dedicated, Principal who) {
    return new Outcome.Done(NODE);
  }

  @Override
  public Outcome demote(NodeId node, Principal who) {
    return new Outcome.Done(NODE);
  }
}
