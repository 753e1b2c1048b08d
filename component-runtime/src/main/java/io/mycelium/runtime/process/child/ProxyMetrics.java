package io.mycelium.runtime.process.child;

import io.mycelium.api.Metrics;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.runtime.process.protocol.FacilityPorts;
import io.mycelium.runtime.process.protocol.FacilityPorts.Figures.Kind;
import java.util.HashMap;
import java.util.Map;

/** The metrics of a child, which the node exposes; each change is one frame. */
final class ProxyMetrics implements Metrics {
  private record Known(int number, Kind kind) {}

  private final FacilityPorts.Figures registry;
  private final FacilityPorts.Figures oneWay;
  private final Map<String, Known> figures = new HashMap<>();

  ProxyMetrics(Calls calls) {
    this.registry = calls.port(Facility.METRICS, FacilityPorts.Figures.class);
    this.oneWay = calls.oneWay(Facility.METRICS, FacilityPorts.Figures.class);
  }

  @Override
  public Counter counter(String name) {
    int figure = figure(name, Kind.COUNTER);
    return amount -> {
      if (amount < 0) {
        throw new IllegalArgumentException("a counter can't be increased by %d".formatted(amount));
      }
      oneWay.count(figure, amount);
    };
  }

  @Override
  public Gauge gauge(String name) {
    int figure = figure(name, Kind.GAUGE);
    return value -> oneWay.level(figure, value);
  }

  @Override
  public Timer timer(String name) {
    int figure = figure(name, Kind.TIMER);
    return taken -> oneWay.time(figure, Math.max(0, taken.toNanos()));
  }

  /**
   * Registers each name with the node once; the node refuses invalid names and conflicting kinds.
   */
  private synchronized int figure(String name, Kind kind) {
    Known known = figures.get(name);
    if (known != null && known.kind() == kind) {
      return known.number();
    }
    if (name.length() > MAX_NAME_LENGTH || figures.size() >= MAX_METRICS) {
      throw new IllegalArgumentException(
          "metric '%s' is longer than %d characters, or the slot already has %d metrics"
              .formatted(name, MAX_NAME_LENGTH, MAX_METRICS));
    }
    int number = figures.size();
    registry.register(number, kind, name);
    figures.put(name, new Known(number, kind));
    return number;
  }
}
