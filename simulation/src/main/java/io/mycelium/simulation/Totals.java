package io.mycelium.simulation;

import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The sums over the runs of consecutive seeds. */
final class Totals {
  private final long startNanos = System.nanoTime();
  private final Map<Action, Long> faults = new EnumMap<>(Action.class);
  private final long firstSeed;
  private long runs;
  private long virtualMs;
  private long fingerprint;

  Totals(long firstSeed) {
    this.firstSeed = firstSeed;
  }

  long nextSeed() {
    return firstSeed + runs;
  }

  void add(Simulation.Result run) {
    runs++;
    virtualMs += run.virtualMs();
    fingerprint = fingerprint * 31 + run.story().fingerprint();
    run.faults().forEach((action, count) -> faults.merge(action, (long) count, Long::sum));
  }

  double seconds() {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  String byKind() {
    return faults.entrySet().stream()
        .map(each -> "%9d %s".formatted(each.getValue(), each.getKey().text()))
        .collect(Collectors.joining("\n"));
  }

  @Override
  public String toString() {
    long all = faults.values().stream().mapToLong(Long::longValue).sum();
    return "seeds %d to %d: %d faults and %.1f virtual hours in %.1f s, %.0f faults/s, fingerprint %x"
        .formatted(
            firstSeed,
            nextSeed() - 1,
            all,
            virtualMs / 3.6e6,
            seconds(),
            all / seconds(),
            fingerprint);
  }
}
