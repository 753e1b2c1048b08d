package io.mycelium.node.metrics;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Metrics;
import io.mycelium.node.api.Metric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The metrics that this node's components report; a slot's metrics end with the slot. */
public final class ComponentMetrics {
  private static final Pattern NAME =
      Pattern.compile("[a-z][a-z0-9_]{0,%d}".formatted(Metrics.MAX_NAME_LENGTH - 1));

  private static final String PREFIX = "component_";

  /** The open slots, newest first. */
  private final Deque<Slot> slots = new ConcurrentLinkedDeque<>();

  /** Opens the metrics of a new slot. */
  public Metrics open(ComponentId component) {
    Slot slot = new Slot(component);
    slots.addFirst(slot);
    return slot;
  }

  /**
   * One sample for each component and name; the newest slot's wins.
   *
   * @param ofNode the node's own metrics; a component's metric of the same name is shown with
   *     {@code own_} before its name
   */
  public List<Metric> beside(List<Metric> ofNode) {
    Set<String> reserved = ofNode.stream().map(Metric::name).collect(Collectors.toSet());
    List<Metric> all = new ArrayList<>();
    for (Slot slot : slots) {
      slot.figures.forEach((name, figure) -> figure.show(name, slot.component, all));
    }
    Set<List<Object>> series = new HashSet<>();
    return all.stream()
        .map(sample -> reserved.contains(sample.name()) ? renamed(sample) : sample)
        .filter(sample -> series.add(List.of(sample.name(), sample.labels())))
        .toList();
  }

  private static Metric renamed(Metric sample) {
    String name = PREFIX + "own_" + sample.name().substring(PREFIX.length());
    return new Metric(name, sample.help(), sample.type(), sample.labels(), sample.value());
  }

  /**
   * Slots of one component count into the same counters and timers. A sum of separate ones would
   * drop when a slot unloads, which Prometheus reads as a reset followed by a jump.
   */
  private <F extends Figure> Optional<F> shared(ComponentId component, String name, Class<F> type) {
    return slots.stream()
        .filter(slot -> type != Level.class && slot.component.equals(component))
        .map(slot -> slot.figures.get(name))
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst();
  }

  private interface Figure {
    void show(String name, ComponentId component, List<Metric> to);
  }

  private static Metric sample(String name, Metric.Type type, ComponentId component, double value) {
    return new Metric(
        PREFIX + name,
        "Reported by a component",
        type,
        Map.of("component", component.value()),
        value);
  }

  private record Count(LongAdder sum) implements Figure, Metrics.Counter {
    @Override
    public void add(long amount) {
      if (amount < 0) {
        throw new IllegalArgumentException("a counter can't be increased by %d".formatted(amount));
      }
      sum.add(amount);
    }

    @Override
    public void show(String name, ComponentId component, List<Metric> to) {
      to.add(sample(name, Metric.Type.COUNTER, component, (double) sum.sum()));
    }
  }

  private record Level(AtomicLong bits) implements Figure, Metrics.Gauge {
    @Override
    public void set(double value) {
      bits.set(Double.doubleToLongBits(value));
    }

    @Override
    public void show(String name, ComponentId component, List<Metric> to) {
      double value = Double.longBitsToDouble(bits.get());
      to.add(sample(name, Metric.Type.GAUGE, component, value));
    }
  }

  private record Times(LongAdder count, DoubleAdder seconds) implements Figure, Metrics.Timer {
    private static final double NANOS = 1e9;

    @Override
    public void record(Duration taken) {
      count.increment();
      seconds.add(taken.toNanos() / NANOS);
    }

    @Override
    public void show(String name, ComponentId component, List<Metric> to) {
      to.add(sample(name + "_count", Metric.Type.COUNTER, component, (double) count.sum()));
      to.add(sample(name + "_sum", Metric.Type.COUNTER, component, seconds.sum()));
    }
  }

  private final class Slot implements Metrics, AutoCloseable {
    private final Map<String, Figure> figures = new ConcurrentSkipListMap<>();
    private final ComponentId component;

    Slot(ComponentId component) {
      this.component = component;
    }

    @Override
    public Counter counter(String name) {
      return figure(name, Count.class, () -> new Count(new LongAdder()));
    }

    @Override
    public Gauge gauge(String name) {
      return figure(name, Level.class, () -> new Level(new AtomicLong()));
    }

    @Override
    public Timer timer(String name) {
      return figure(name, Times.class, () -> new Times(new LongAdder(), new DoubleAdder()));
    }

    private synchronized <F extends Figure> F figure(String name, Class<F> type, Supplier<F> make) {
      if (!NAME.matcher(name).matches()) {
        throw new IllegalArgumentException(
            "metric '%s' is not 1 to %d characters of a-z, 0-9 and '_', a letter first"
                .formatted(name, MAX_NAME_LENGTH));
      }
      Figure known = figures.get(name);
      if (known == null) {
        if (figures.size() >= MAX_METRICS) {
          throw new IllegalStateException(
              "this slot has %d metrics, the limit is %d".formatted(figures.size(), MAX_METRICS));
        }
        synchronized (slots) {
          F made = shared(component, name, type).orElseGet(make);
          figures.put(name, made);
          return made;
        }
      }
      if (!type.isInstance(known)) {
        throw new IllegalArgumentException("metric '%s' already has another type".formatted(name));
      }
      return type.cast(known);
    }

    @Override
    public void close() {
      slots.remove(this);
    }
  }
}
