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
import java.util.stream.Stream;

/**
 * Turns samples into the model of the Prometheus client, for one scrape. Nothing is registered with
 * the client, so it keeps nothing of a component.
 */
public final class Exposition {
  static final String PREFIX = "mycelium_";

  private record Twin(String name, double divisor) {}

  /** Released names that break the conventions of Prometheus, or repeat the prefix. */
  private static final Map<String, Twin> TWINS =
      Map.ofEntries(
          twin("threads_count", "threads", 1),
          twin("members_count", "members", 1),
          twin("unreachable_members_count", "unreachable_members", 1),
          twin("cards_count", "cards", 1),
          twin("cached_bundles_count", "cached_bundles", 1),
          twin("peers_quarantined_count", "peers_quarantined", 1),
          twin("leaked_loaders_count", "leaked_loaders", 1),
          twin("downloading_milliseconds_total", "downloading_seconds_total", 1_000),
          twin("downloading_bound_milliseconds_total", "downloading_bound_seconds_total", 1_000),
          twin("mycelium_audit_alarm", "audit_alarm", 1),
          twin("mycelium_audit_signed_events", "audit_signed_events", 1));

  private Exposition() {}

  private static Map.Entry<String, Twin> twin(String old, String name, double divisor) {
    return Map.entry(old, new Twin(name, divisor));
  }

  /** These samples, their twins, and the histograms. */
  public static MetricSnapshots of(List<Metric> samples, List<MetricSnapshot> histograms) {
    List<MetricSnapshot> all = new ArrayList<>(histograms);
    samples.stream()
        .flatMap(Exposition::withTwin)
        .collect(Collectors.groupingBy(Metric::name))
        .forEach((name, family) -> all.add(family(PREFIX + name, family)));
    return new MetricSnapshots(all);
  }

  private static Stream<Metric> withTwin(Metric old) {
    Twin twin = TWINS.get(old.name());
    if (twin == null) {
      return Stream.of(old);
    }
    String help = "%s; prefer %s%s".formatted(old.help(), PREFIX, twin.name());
    return Stream.of(
        new Metric(old.name(), help, old.type(), old.labels(), old.value()),
        new Metric(
            twin.name(), old.help(), old.type(), old.labels(), old.value() / twin.divisor()));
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
