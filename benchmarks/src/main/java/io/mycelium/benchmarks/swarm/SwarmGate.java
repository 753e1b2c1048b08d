package io.mycelium.benchmarks.swarm;

import io.mycelium.benchmarks.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** What the swarm is held to; the limits are in {@link SwarmRows}. */
enum SwarmGate {
  /** To one node, over the loopback interface. */
  B1,
  /** The processor time of all, over the loopback interface. */
  B2,
  /** Over links: when the last node has it, and what leaves the source. */
  B3,
  /** Nodes that begin in the same second, and a web server as the only source. */
  B5,
  /** Many nodes: how much later than the others the slowest is. */
  B6,
  /** A fifth of the peers flips bits. */
  B7,
  /** A node that is killed when it has half. */
  B8,
  /** A new version for a node that has the old one, from a web server. */
  B9;

  static final int MAX_PEERS = 64;

  /** Whether it takes hosts with links. */
  boolean hasLinks() {
    return switch (this) {
      case B1, B2, B8 -> false;
      case B3, B5, B6, B7, B9 -> true;
    };
  }

  private int peers() {
    return switch (this) {
      case B1, B8, B9 -> 1;
      case B2 -> 4;
      case B3, B7 -> 8;
      case B5 -> 16;
      case B6 -> 32;
    };
  }

  private List<Integer> megabytes() {
    return switch (this) {
      case B1, B2, B9 -> List.of(512);
      case B3 -> List.of(64, 256, 512);
      case B5, B6, B7 -> List.of(64);
      case B8 -> List.of(1_000);
    };
  }

  /**
   * Measures.
   *
   * @param size of the bundle in millions of bytes; 0 for the sizes of the gate
   * @param count of the nodes that want it; 0 for that of the gate
   */
  List<Row> measure(Scenario.Work work, int size, int count) throws IOException {
    List<Row> rows = new ArrayList<>();
    for (int each : size == 0 ? megabytes() : List.of(size)) {
      rows.addAll(measured(work, count == 0 ? peers() : count, each));
    }
    return rows;
  }

  private List<Row> measured(Scenario.Work work, int count, int size) throws IOException {
    return switch (this) {
      case B1 -> SwarmRows.toOne(work, count, size);
      case B2 -> SwarmRows.processorTime(work, count, size);
      case B3 -> SwarmRows.overLinks(work, count, size);
      case B5 -> SwarmRows.coldNodes(work, count, size);
      case B6 -> SwarmRows.manyNodes(work, count, size);
      case B7 -> SwarmRows.liars(work, count, size);
      case B8 -> SwarmRows.killed(work, size);
      case B9 -> SwarmRows.newVersion(work, size);
    };
  }
}
