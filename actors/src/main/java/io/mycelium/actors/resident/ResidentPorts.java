package io.mycelium.actors.resident;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.task.FleetView;
import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What residents need of their node.
 *
 * @param rulesKnown whether the update rules of a component were heard lately
 * @param ranges the range that a task gets which asks for this one
 * @param nanos a monotonic clock
 * @param tick how often a resident compares its tasks with its rule
 */
public record ResidentPorts(
    Entities entities,
    Supplier<FleetView> fleet,
    Predicate<ComponentId> rulesKnown,
    BiFunction<ComponentId, VersionRange, VersionRange> ranges,
    InstantSource clock,
    LongSupplier nanos,
    Duration tick) {}
