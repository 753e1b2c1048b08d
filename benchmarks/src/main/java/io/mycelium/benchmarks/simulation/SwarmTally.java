package io.mycelium.benchmarks.simulation;

import java.time.Duration;
import java.util.List;

/** Counts the traffic of a simulated swarm. */
final class SwarmTally {
  private long arrivedChunks;
  private long badChunks;
  private long duplicateChunks;
  private long distantChunks;

  void bad() {
    badChunks++;
  }

  /** How many chunks have arrived, at all nodes together; one that comes twice counts once. */
  long arrivedChunks() {
    return arrivedChunks;
  }

  void received(boolean again, int from, int to) {
    arrivedChunks += again ? 0 : 1;
    duplicateChunks += again ? 1 : 0;
    distantChunks += from >= 0 && from != to ? 1 : 0;
  }

  SwarmFigures figures(
      SwarmScenario scenario, List<SimulatedNode> nodes, long sourceChunks, long events) {
    List<SimulatedNode> expected =
        nodes.stream().filter(node -> !node.isLiar() && !node.isDead()).toList();
    long[] times =
        expected.stream()
            .mapToLong(SimulatedNode::took)
            .filter(took -> took >= 0)
            .sorted()
            .toArray();
    double chunks = scenario.bundle().chunks();
    Duration last = at(times, 1);
    return new SwarmFigures(
        times.length,
        expected.size(),
        scenario.fluidBound().toNanos() / (double) Math.max(1, last.toNanos()),
        last,
        at(times, 0.5),
        at(times, 0.99),
        sourceChunks / chunks,
        distantChunks / chunks,
        duplicateChunks / (chunks * Math.max(1, times.length)),
        badChunks,
        events);
  }

  private static Duration at(long[] sorted, double share) {
    int index = (int) Math.ceil(share * sorted.length) - 1;
    return sorted.length == 0 ? Duration.ZERO : Duration.ofNanos(sorted[Math.max(0, index)]);
  }
}
