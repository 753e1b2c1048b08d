package io.mycelium.benchmarks;

import java.io.PrintWriter;
import java.util.List;

/** A measurement inside a running node. */
interface NodeCosts extends AutoCloseable {
  /** Measures, and reports its progress. */
  List<Row> measure(int rounds, int warmUp, PrintWriter progress);

  @Override
  void close();
}
