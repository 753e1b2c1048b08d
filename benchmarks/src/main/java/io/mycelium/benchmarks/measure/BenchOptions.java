package io.mycelium.benchmarks.measure;

import io.mycelium.cli.output.JsonFile;
import io.mycelium.cli.startup.RunFailedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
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

  /** Refuses a number that is out of bounds. */
  public void require(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new ParameterException(
          spec.commandLine(), "%s %d is not within %d to %d".formatted(option, value, min, max));
    }
  }

  /** The constants that an option names, in their own order; all if it names none. */
  public <E extends Enum<E>> Set<E> chosen(String option, List<String> names, Class<E> type) {
    List<String> labels = Stream.of(type.getEnumConstants()).map(BenchOptions::label).toList();
    Set<E> chosen = names.isEmpty() ? EnumSet.allOf(type) : EnumSet.noneOf(type);
    for (String name : names) {
      int index = labels.indexOf(name.toLowerCase(Locale.ROOT));
      if (index < 0) {
        throw new ParameterException(
            spec.commandLine(),
            "%s is '%s'; use %s".formatted(option, name, String.join(", ", labels)));
      }
      chosen.add(type.getEnumConstants()[index]);
    }
    return chosen;
  }

  /** The name of a constant in options and rows. */
  public static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Shows a line of progress at once. */
  public static void say(PrintWriter progress, String line) {
    progress.println(line);
    progress.flush();
  }

  /** A bench; returns its rows and reports its progress to the writer. */
  @FunctionalInterface
  public interface Bench {
    List<Row> measure(int rounds, PrintWriter progress) throws IOException, InterruptedException;
  }

  /** Runs a bench and shows its rows. */
  public int run(Bench bench) throws IOException, InterruptedException {
    require("--rounds", rounds, 1, MAX_ROUNDS);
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
