package io.mycelium.benchmarks.simulation;

import java.time.Duration;

/**
 * The results of a simulated swarm. Times count from the start of each node.
 *
 * @param finished how many honest nodes that lived have the bundle
 * @param expected how many there were
 * @param efficiency the fluid bound divided by the time of the last node, 1 at best
 * @param last the time of the last one
 * @param median the median time
 * @param p99 the 99th percentile of the times
 * @param sourceCopies the bytes that the origin sent, in lengths of the bundle
 * @param distantCopies the bytes from nodes of other zones, in lengths of the bundle
 * @param duplicateShare the bytes received twice, as a share of the wanted bytes
 * @param badChunks how many chunks were corrupt; none of them was kept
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
  /** The ratio of the 99th percentile to the median. */
  public double tail() {
    return p99.toNanos() / (double) median.toNanos();
  }
}
