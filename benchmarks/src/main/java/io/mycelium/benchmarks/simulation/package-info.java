/**
 * Simulates a swarm download in virtual time: thousands of nodes on modelled links, each with the
 * real {@link io.mycelium.distribution.swarm.TransferScheduler}. The same {@link
 * io.mycelium.benchmarks.simulation.SwarmScenario} always gives identical {@link
 * io.mycelium.benchmarks.simulation.SwarmFigures}.
 *
 * <p>The model is coarse: a node's upload bandwidth is shared equally by the connections that have
 * data to send, a node receives one chunk at a time, and latency is constant for each pair of
 * zones. It omits TCP slow start, packet loss, hashing and write times, bottlenecks between the
 * nodes' links, and backpressure: data that a saturated receiver cannot take waits in the network
 * and does not slow the sender.
 */
@NullMarked
package io.mycelium.benchmarks.simulation;

import org.jspecify.annotations.NullMarked;
