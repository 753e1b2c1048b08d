/**
 * A swarm in virtual time: thousands of nodes, each with the {@link
 * io.mycelium.distribution.swarm.TransferScheduler} that a real download uses, on links that are
 * numbers. The same {@link io.mycelium.benchmarks.simulation.SwarmScenario} gives the same {@link
 * io.mycelium.benchmarks.simulation.SwarmFigures}, to the byte.
 *
 * <p>Coarse and honest: a node's upload is shared equally by the connections that have something to
 * send, its download takes chunks one after the other, and latency is a constant for each pair of
 * zones. Left out are TCP's slow start and losses, the time to hash and to write, bottlenecks
 * between the links of the nodes, and that a full download slows the uploads that feed it: what the
 * receiver cannot take waits in the network.
 */
@NullMarked
package io.mycelium.benchmarks.simulation;

import org.jspecify.annotations.NullMarked;
