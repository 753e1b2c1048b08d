package io.mycelium.node.api.live;

import io.mycelium.actors.event.HybridClock;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.EntityWaker;
import io.mycelium.node.api.entity.OpenEntities;
import io.mycelium.node.api.entity.Regions;
import io.mycelium.node.api.service.RuleChecks;
import io.mycelium.node.api.task.TaskBoard;
import io.mycelium.node.wiring.NodeContext;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/**
 * The parts of a member that the kinds of resource use.
 *
 * @param whyTaken tells why this member can't listen on a port
 * @param held whether the fleet is held after a restore
 */
public record KindPorts(
    NodeContext context,
    LiveFleet fleet,
    PolicyGate policy,
    TaskBoard tasks,
    Regions regions,
    OpenEntities open,
    LiveJobs jobs,
    IntFunction<Optional<String>> whyTaken,
    BooleanSupplier held) {
  EntityClient asking() {
    return new EntityClient(context.entities(), context.journal());
  }

  EntityWaker waker() {
    return new EntityWaker(context, open);
  }

  RuleChecks checks() {
    return new RuleChecks(context, policy);
  }

  /** The clock that stamps events. */
  InstantSource clock() {
    return HybridClock.of(context.system());
  }
}
