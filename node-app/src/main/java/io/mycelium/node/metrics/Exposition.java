package io.mycelium.node.metrics;

import io.mycelium.node.api.Metric;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot.UnknownDataPointSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Turns samples into the model of the Prometheus client, for one scrape. Nothing is registered with
 * the client, so it keeps nothing of a component.
 */
public final class Exposition {
  static final String PREFIX = "mycelium_";

  private Exposition() {}

  /** These samples and the histograms. */
  public static MetricSnapshots of(List<Metric> samples, List<MetricSnapshot> histograms) {
    List<MetricSnapshot> all = new ArrayList<>(histograms);
    samples.stream()
        .collect(Collectors.groupingBy(Metric::name))
        .forEach((name, family) -> all.add(family(PREFIX + name, family)));
    return new MetricSnapshots(all);
  }

  private static MetricSnapshot family(String name, List<Metric> samples) {
    MetricMetadata about = new MetricMetadata(name, samples.getFirst().help());
    if (samples.stream().allMatch(sample -> sample.type() == Metric.Type.GAUGE)) {
      return new GaugeSnapshot(
          about,
          points(
              samples,
              (labels, value) ->
                  GaugeDataPointSnapshot.builder().labels(labels).value(value).build()));
    }
    // The client would append the suffix to the name of a counter, and refuses a negative one.
    if (name.endsWith("_total")
        && samples.stream()
            .allMatch(sample -> sample.type() == Metric.Type.COUNTER && sample.value() >= 0)) {
      return new CounterSnapshot(
          about,
          points(
              samples,
              (labels, value) ->
                  CounterDataPointSnapshot.builder().labels(labels).value(value).build()));
    }
    return new UnknownSnapshot(
        about,
        points(
            samples,
            (labels, value) ->
                UnknownDataPointSnapshot.builder().labels(labels).value(value).build()));
  }

  /** Of samples with equal labels the last counts; the client would refuse the whole scrape. */
  private static <P> List<P> points(List<Metric> samples, BiFunction<Labels, Double, P> point) {
    Map<Map<String, String>, P> points = new HashMap<>();
    for (Metric sample : samples) {
      Labels.Builder labels = Labels.builder();
      sample.labels().forEach(labels::label);
      points.put(sample.labels(), point.apply(labels.build(), sample.value()));
    }
    return List.copyOf(points.values());
  }
}
