package io.mycelium.node.api;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * One sample of one metric.
 *
 * @param name lower-case letters, digits and underscores; the unit is its last word
 * @param help its description, for people
 * @param type counter or gauge
 * @param labels distinguish this sample from others of the name
 */
public record Metric(
    String name, String help, Type type, Map<String, String> labels, double value) {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_]*");

  /** The Prometheus type of a metric. */
  public enum Type {
    /** The value only grows. */
    COUNTER,
    /** The value goes up and down. */
    GAUGE
  }

  /** Refuses a name that a scraper could not read. */
  public Metric {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("metric name '%s' is not a-z, 0-9, _".formatted(name));
    }
    labels = Map.copyOf(labels);
  }
}
