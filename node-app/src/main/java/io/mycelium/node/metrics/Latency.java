package io.mycelium.node.metrics;

import io.prometheus.metrics.config.PrometheusProperties;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;

/** A histogram of durations, with at most one label. */
final class Latency {
  /** Upper bounds in seconds, for work that usually takes milliseconds. */
  static final List<Double> SHORT =
      List.of(0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 30.0);

  /** Upper bounds in seconds, for work that may take an hour. */
  static final List<Double> LONG =
      List.of(
          0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 30.0, 60.0, 300.0, 900.0,
          3600.0);

  private static final double NANOS = 1e9;

  private final Histogram histogram;

  Latency(String name, String help, List<Double> bounds, String... label) {
    // Exemplars and native buckets start a thread, which could hold a component's class loader.
    // Empty properties keep the environment from turning them on.
    this.histogram =
        Histogram.builder(PrometheusProperties.builder().build())
            .name(Exposition.PREFIX + name)
            .help(help)
            .labelNames(label)
            .classicOnly()
            .classicUpperBounds(bounds.stream().mapToDouble(Double::doubleValue).toArray())
            .withoutExemplars()
            .build();
  }

  /** Shows these values of the label from the start, so that a rate sees the first event. */
  Latency with(List<String> values) {
    values.forEach(histogram::initLabelValues);
    return this;
  }

  void observe(long nanos, String... label) {
    histogram.labelValues(label).observe(nanos / NANOS);
  }

  MetricSnapshot collect() {
    return histogram.collect();
  }
}
