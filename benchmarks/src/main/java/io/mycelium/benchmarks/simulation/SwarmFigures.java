package io.mycelium.benchmarks.simulation;

import java.time.Duration;

/**
 * What a simulated swarm did. Times count from the start of each node.
 *
 * @param finished how many honest nodes that lived have the bundle
 * @param expected how many there were
 * @param efficiency the fluid bound by the time of the last one, 1 at best
 * @param last the time of the last one
 * @param median the time of the one in the middle
 * @param p99 the time that 99 % of them kept
 * @param sourceCopies what left who had the bundle at first, in lengths of the bundle
 * @param distantCopies what came from nodes of other zones, in lengths of the bundle
 * @param duplicateShare what came twice, as a share of what was wanted
 * @param badChunks how many chunks were other bytes; none of them was kept
 * @param events how many events were simulated
 */
public record SwarmFigures(
    int finished,
    int expected,
    double efficiency,
    Duration last,
    Duration median,
    Duration p99,
    double sourceCopies,
    double distantCopies,
    double duplicateShare,
    long badChunks,
    long events) {
  /** How much later the slow ones are than the one in the middle. */
  public double tail() {
    return p99.toNanos() / (double) median.toNanos();
  }
}
