/**
 * Runs a component in a test as a node does, with the same runtime, tiers, limits and unload
 * verification, and with in-memory versions of the fleet's facilities.
 *
 * <p>{@link io.mycelium.kit.harness.ComponentHarness} is the JUnit extension. Each test gets its
 * own node; {@link io.mycelium.kit.harness.HarnessSlot} is a version loaded on that node, and
 * {@link io.mycelium.kit.harness.HarnessTask} is a task submitted to a slot. {@link
 * io.mycelium.kit.harness.HarnessStore}, {@code HarnessSettings} and {@code HarnessMembers} back
 * the component's context; the test uses them to change state and to simulate a fleet's faults.
 *
 * <p>Time is real: the component API has no clock, and the context's timers wait as on a node. A
 * facility that the component's tier does not provide on a node is refused here as well.
 */
@NullMarked
package io.mycelium.kit.harness;

import org.jspecify.annotations.NullMarked;
