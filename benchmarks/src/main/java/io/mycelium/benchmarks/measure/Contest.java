package io.mycelium.benchmarks.measure;

import io.mycelium.cli.startup.RunFailedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Several ways to do one thing, measured one after the other in each round. */
public final class Contest {
  private final Map<String, Contestant> contestants = new LinkedHashMap<>();
  private final Map<String, List<Double>> figures = new LinkedHashMap<>();

  /** One of the ways that are compared. */
  @FunctionalInterface
  public interface Contestant {
    /** Runs once or repeatedly, and returns the measured figure. */
    double measure() throws Exception;
  }

  public void add(String name, Contestant contestant) {
    contestants.put(name, contestant);
  }

  /** Runs each contestant once without keeping the figure. */
  public void warmUp() {
    contestants.values().forEach(Contest::measured);
  }

  public void round() {
    contestants.forEach(
        (name, contestant) ->
            figures.computeIfAbsent(name, _ -> new ArrayList<>()).add(measured(contestant)));
  }

  private static double measured(Contestant contestant) {
    try {
      return contestant.measure();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RunFailedException("interrupted", e);
    } catch (Exception e) {
      throw new RunFailedException(String.valueOf(e), e);
    }
  }

  /** All names, in the order in which they were added. */
  public List<String> names() {
    return List.copyOf(contestants.keySet());
  }

  /** The figures of one contestant, a sample for each round. */
  public Samples of(String name) {
    return Samples.of(figures.getOrDefault(name, List.of()));
  }
}
