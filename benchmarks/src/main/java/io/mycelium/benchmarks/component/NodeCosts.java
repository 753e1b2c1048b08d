package io.mycelium.benchmarks.component;

import io.mycelium.benchmarks.measure.Row;
import java.io.PrintWriter;
import java.util.List;

/** A measurement inside a running node. */
interface NodeCosts extends AutoCloseable {
  /** Measures, and reports its progress. */
  List<Row> measure(int rounds, int warmUp, PrintWriter progress);

  @Override
  void close();
}
