package io.mycelium.node.apply;

import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.routes.FleetFile;
import java.time.Instant;
import java.util.function.BooleanSupplier;

/** Translates between the fleet and its file. Calls block, and throw their refusals. */
public interface FleetFileControl {
  /** The fleet at present. */
  FleetFile export(Principal who);

  /** The fleet at a past time. */
  FleetFile export(Principal who, Instant time);

  /** The changes that this caller would make with a file, while it is connected. */
  ApplyPlan plan(FleetFile file, boolean prune, Principal who, BooleanSupplier connected);
}
