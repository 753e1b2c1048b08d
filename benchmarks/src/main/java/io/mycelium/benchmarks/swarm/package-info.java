/**
 * Measures how bundles reach many nodes: {@code bench swarm}.
 *
 * <p>A {@link io.mycelium.benchmarks.swarm.Race} has a few processes that have a file and some that
 * want it. They run on {@link io.mycelium.benchmarks.swarm.Hosts}: addresses of the loopback
 * interface, or network namespaces whose links have a rate. All speak one protocol of lines over
 * their standard streams, ours and rivals alike:
 *
 * <pre>
 * process: ready CARD            what others need to know of it, without blanks
 * bench:   go CARD CARD ...      the cards of all, in the order of the hosts
 * process: at BYTES              how far it is; may be left out
 * process: done FIGURES          it has everything, verified; NAME=NUMBER each, or none
 * process: failed TEXT
 * </pre>
 *
 * <p>One of ours can take part in several races, so these lines are around each:
 *
 * <pre>
 * bench:   enter ARGUMENTS       its role, with tabs between the arguments
 * bench:   leave
 * process: left                  cache and connections are closed
 * </pre>
 *
 * <p>The bench takes the times, so nobody measures itself. A process serves on after it is done,
 * and ends with its standard input, so none outlives a bench that was killed.
 */
@NullMarked
package io.mycelium.benchmarks.swarm;

import org.jspecify.annotations.NullMarked;
