package io.mycelium.node.metrics;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;

/** How long downloads, loads and writes to the journal take on this node. */
public final class Latencies {
  private final Latency download =
      latency(
          "download_duration_seconds", "Time to find, download and verify a bundle", Latency.LONG);
  private final Latency load =
      latency(
          "load_duration_seconds",
          "Time to load and start a bundle that is on disk",
          Latency.SHORT);
  private final Latency journal =
      latency(
          "journal_write_duration_seconds",
          "Time until the journal has acknowledged a write",
          Latency.SHORT);

  private static Latency latency(String name, String help, List<Double> bounds) {
    return new Latency(name, help, bounds, "outcome").with(List.of(outcome(true), outcome(false)));
  }

  private static String outcome(boolean succeeded) {
    return succeeded ? "succeeded" : "failed";
  }

  /** A download has ended. */
  public void downloaded(long nanos, boolean succeeded) {
    download.observe(nanos, outcome(succeeded));
  }

  /** A write to the journal has ended. */
  public void written(long nanos, boolean succeeded) {
    journal.observe(nanos, outcome(succeeded));
  }

  void loaded(long nanos, boolean succeeded) {
    load.observe(nanos, outcome(succeeded));
  }

  /** The histograms. */
  public List<MetricSnapshot> histograms() {
    return List.of(download.collect(), load.collect(), journal.collect());
  }
}
