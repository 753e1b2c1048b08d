package io.mycelium.actors.resident;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The ports of residents and services to their node.
 *
 * @param rulesKnown whether the update rules of a component were heard lately
 * @param ranges maps a requested range to the one that a task gets
 * @param busy whether a node may have tasks besides those of residents; must not block
 * @param nanos a monotonic clock
 * @param tick how often a resident compares its tasks with its rule
 */
public record ResidentPorts(
    Entities entities,
    Supplier<FleetView> fleet,
    Predicate<ComponentId> rulesKnown,
    BiFunction<ComponentId, VersionRange, VersionRange> ranges,
    Predicate<NodeId> busy,
    InstantSource clock,
    LongSupplier nanos,
    Duration tick) {

  /**
   * The rule's target on each member; an earlier choice has seen the log up to {@code logIndex}.
   */
  public Map<NodeId, Target> targets(ResidentRule rule, FleetView view, long logIndex) {
    // A node that is behind would choose an older version, or one that the rules forbid.
    boolean current = rulesKnown.test(rule.component()) && view.releases().logIndex() >= logIndex;
    return Target.of(rule, ranges.apply(rule.component(), rule.range()), view, current);
  }
}
