/**
 * Measures how bundles reach many nodes: {@code bench swarm}.
 *
 * <p>A {@link io.mycelium.benchmarks.swarm.Race} consists of a few processes that have a file and
 * some that download it. They run on {@link io.mycelium.benchmarks.swarm.Hosts}: addresses of the
 * loopback interface, or network namespaces with rate-limited links. Mycelium and the tools it is
 * compared with use the same line protocol on their standard streams:
 *
 * <pre>
 * process: ready CARD            its contact details for the others, without spaces
 * bench:   go CARD CARD ...      the cards of all processes, in host order
 * process: at BYTES              progress; optional
 * process: done FIGURES          download verified; zero or more NAME=NUMBER pairs
 * process: failed TEXT
 * </pre>
 *
 * <p>A Mycelium process can take part in several races, so these lines enclose each race:
 *
 * <pre>
 * bench:   enter ARGUMENTS       its role, with tabs between the arguments
 * bench:   leave
 * process: left                  cache and connections are closed
 * </pre>
 *
 * <p>The benchmark does all the timing. A process keeps serving after its download, and exits when
 * its standard input closes, so none outlives a killed benchmark.
 */
@NullMarked
package io.mycelium.benchmarks.swarm;

import org.jspecify.annotations.NullMarked;
