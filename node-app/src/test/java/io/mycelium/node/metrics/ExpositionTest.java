package io.mycelium.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Metrics;
import io.mycelium.node.api.Metric;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ExpositionTest {
  static List<String> lines(List<Metric> samples, List<MetricSnapshot> histograms)
      throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create()
        .write(text, Exposition.of(samples, histograms), EscapingScheme.UNDERSCORE_ESCAPING);
    return text.toString(UTF_8).lines().toList();
  }

  @Test
  void namesOfComponents_withSuffixesThatTheClientKnows_stayAsTheyAre() throws IOException {
    ComponentMetrics components = new ComponentMetrics();
    Metrics one = components.open(new ComponentId("one"));
    List<String> gauges = List.of("a", "b_total", "a_info", "a_created", "a_bucket", "mixed_total");
    gauges.forEach(name -> one.gauge(name).set(1));
    one.counter("a_total").add(1);
    one.counter("plain").add(1);
    one.timer("t_seconds").record(Duration.ofSeconds(1));
    one.counter("over_total").add(Long.MAX_VALUE);
    one.counter("over_total").add(1);
    components.open(new ComponentId("two")).counter("mixed_total").add(2);

    List<String> lines = lines(components.beside(List.of()), List.of());

    for (List<String> names :
        List.of(gauges, List.of("a_total", "plain", "t_seconds_count", "t_seconds_sum"))) {
      names.forEach(
          name ->
              assertThat(lines)
                  .containsOnlyOnce("mycelium_component_" + name + "{component=\"one\"} 1.0"));
    }
    assertThat(lines)
        .contains(
            "# TYPE mycelium_component_a_total counter",
            "# TYPE mycelium_component_b_total gauge",
            "# TYPE mycelium_component_over_total untyped",
            "# TYPE mycelium_component_mixed_total untyped",
            "mycelium_component_mixed_total{component=\"two\"} 2.0");
  }

  @Test
  void repeatedSeries_isShownOnce() throws IOException {
    List<Metric> samples =
        List.of(
            new Metric("budget", "h", Metric.Type.GAUGE, Map.of("source", "s"), 1),
            new Metric("budget", "h", Metric.Type.GAUGE, Map.of("source", "s"), 2));

    assertThat(lines(samples, List.of()))
        .filteredOn(line -> !line.startsWith("#"))
        .containsExactly("mycelium_budget{source=\"s\"} 2.0");
  }

  @Test
  void histogram_observedAndScraped_startsNoThreadOfTheClient() throws IOException {
    Latencies latencies = new Latencies();
    latencies.written(Duration.ofMillis(20).toNanos(), false);

    assertThat(lines(List.of(), latencies.histograms()))
        .contains(
            "mycelium_journal_write_duration_seconds_bucket{outcome=\"failed\",le=\"0.01\"} 0",
            "mycelium_journal_write_duration_seconds_bucket{outcome=\"failed\",le=\"0.025\"} 1",
            "mycelium_journal_write_duration_seconds_count{outcome=\"succeeded\"} 0");
    assertThat(Thread.getAllStackTraces().keySet())
        .noneMatch(thread -> thread.getName().contains("prometheus"));
  }
}
