/**
 * A testbed that runs fleets of real processes. It starts the packaged program in its own
 * directory, drives it through the command line and HTTP API, injects faults and checks invariants.
 *
 * <p>{@link io.mycelium.testbed.FleetPlan} configures a fleet, {@link io.mycelium.testbed.Fleet} is
 * a running one, and a {@link io.mycelium.testbed.FleetNode} can be killed, held down, frozen and
 * thawed. {@link io.mycelium.testbed.Tasks} submits tasks, and {@link io.mycelium.testbed.Roles}
 * reads and moves the roles. {@link io.mycelium.testbed.EventLog} reads the journal without asking
 * a node, and {@link io.mycelium.testbed.History} and {@link io.mycelium.testbed.Chains} check its
 * events. In JUnit, {@link io.mycelium.testbed.FleetExtension} runs one fleet per class, heals it
 * after each test, checks and stops it after the last, and attaches its logs to every failure.
 *
 * <p>{@link io.mycelium.testbed.Network} makes {@link io.mycelium.testbed.Host}s from Linux
 * namespaces and injects {@link io.mycelium.testbed.Fault}s. {@link io.mycelium.testbed.HostFleet}
 * runs a fleet on them, in JUnit through {@link io.mycelium.testbed.HostFleetExtension}.
 *
 * <p>Every wait has a timeout, and no process outlives its fleet.
 */
@NullMarked
package io.mycelium.testbed;

import org.jspecify.annotations.NullMarked;
