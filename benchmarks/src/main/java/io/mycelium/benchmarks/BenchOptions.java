package io.mycelium.benchmarks;

import io.mycelium.cli.output.JsonFile;
import io.mycelium.cli.startup.RunFailedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of every bench, and its exit code: 0 when all rows hold, else 1. */
public final class BenchOptions {
  private static final int MAX_ROUNDS = 1000;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds (default: ${DEFAULT-VALUE}).",
      defaultValue = "5")
  private int rounds;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Also writes the results to a JSON file.")
  private @Nullable Path json;

  @Option(
      names = "--home",
      paramLabel = "DIR",
      description = "The checkout with the built program and components.",
      defaultValue = "${env:MYCELIUM_HOME}")
  private @Nullable Path home;

  /** For the command line. */
  public BenchOptions() {}

  /** The project with the built program and components. */
  public Path home() {
    if (home == null) {
      throw new ParameterException(
          spec.commandLine(), "no checkout to measure: run ./mycelium bench, or pass --home");
    }
    return home;
  }

  /** A bench; returns its rows and reports its progress to the writer. */
  @FunctionalInterface
  public interface Bench {
    List<Row> measure(int rounds, PrintWriter progress) throws IOException, InterruptedException;
  }

  /** Runs a bench and shows its rows. */
  public int run(Bench bench) throws IOException, InterruptedException {
    if (rounds < 1 || rounds > MAX_ROUNDS) {
      throw new ParameterException(
          spec.commandLine(), "--rounds %d is not within 1 to %d".formatted(rounds, MAX_ROUNDS));
    }
    if (json != null) {
      JsonFile.require(json);
    }
    Row before = load("before");
    List<Row> measured;
    try {
      measured = bench.measure(rounds, spec.commandLine().getErr());
    } catch (RunFailedException e) {
      spec.commandLine().getErr().println("mycelium: " + e.getMessage());
      return 1;
    }
    List<Row> rows = new ArrayList<>(measured);
    rows.addAll(List.of(before, load("after")));
    spec.commandLine().getOut().println(Rows.table(rows));
    if (json != null) {
      JsonFile.write(json, Rows.json(rows));
    }
    return Rows.hold(measured) ? 0 : 1;
  }

  /** The load average of the last minute. */
  private Row load(String when) {
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    return Row.information(spec.name(), "load of the machine " + when, "threads", load);
  }
}
