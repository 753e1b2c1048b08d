package io.mycelium.runtime;

/** Forwards log lines within a budget, and occasionally reports how many it dropped. */
public record BoundedLog(NodeFacilities.LogSink to, LineBudget budget)
    implements NodeFacilities.LogSink {
  @Override
  public void line(NodeFacilities.Level level, String line) {
    if (budget.take()) {
      String dropped = budget.told();
      if (!dropped.isEmpty()) {
        to.line(NodeFacilities.Level.WARN, dropped);
      }
      to.line(level, line);
    }
  }
}
