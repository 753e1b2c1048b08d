package io.mycelium.simulation;

import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs seeds until one fails, then shrinks that one and prints its story. */
@Command(
    name = "simulate",
    description = "Runs the control plane under random faults in virtual time.",
    mixinStandardHelpOptions = true)
final class SimulateCommand implements Callable<Integer> {
  private static final long MAX_SEED = 999_999_999_999_999L;
  private static final int MAX_MINUTES = 10_080;
  private static final int RUNS_AT_ONCE = 4;
  private static final int PROGRESS_SECONDS = 10;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "The first seed; without --minutes, the only one. Default: random.")
  private @Nullable Long seed;

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "Runs one seed after another for this much real time. Default: 1.")
  private @Nullable Double minutes;

  @Option(
      names = "--replay",
      paramLabel = "FILE",
      description = "Runs a scenario as a failure has printed it, and prints its story.")
  private @Nullable Path replay;

  @Option(names = "--no-shrink", description = "Only names the seed that fails.")
  private boolean noShrink;

  @Option(names = "--workers", description = "Makes two of the nodes workers.")
  private boolean workers;

  @Option(
      names = "--planted",
      description = "Plants bugs in copies of the sources, and searches for each for --minutes.")
  private boolean planted;

  @Override
  public Integer call() throws IOException, InterruptedException {
    long first = seed == null ? new SplittableRandom().nextLong(1_000_000_000) : seed;
    double limit = Objects.requireNonNullElse(minutes, seed == null || planted ? 1.0 : 0.0);
    require(
        first >= 0 && first <= MAX_SEED, "--seed is %s; give 0 to %s".formatted(first, MAX_SEED));
    require(
        limit >= 0 && limit <= MAX_MINUTES,
        "--minutes is %s; give 0 to %s".formatted(limit, MAX_MINUTES));
    if (replay != null) {
      require(
          seed == null && minutes == null && !planted && !workers,
          "--replay takes no other option");
      return tell(Simulation.run(read(replay)));
    }
    if (planted) {
      require(!workers, "--planted takes no --workers");
      return PlantedBug.searchAll(first, limit, this::print) ? 0 : 1;
    }
    return search(first, limit * 60);
  }

  private int search(long first, double seconds) {
    Totals totals = new Totals(first);
    Iterator<Simulation.Result> runs =
        Simulation.runsFrom(first, seconds == 0 ? 1 : RUNS_AT_ONCE, workers);
    double progressAt = PROGRESS_SECONDS;
    do {
      Simulation.Result result = runs.next();
      totals.add(result);
      if (result.violation().isPresent()) {
        print("seed %s breaks %s".formatted(result.scenario().seed(), result.violation().get()));
        print(totals.toString());
        return noShrink
            ? 1
            : tell(Shrinker.shrink(result, left -> progress("shrinking: " + left + " steps")));
      }
      if (totals.seconds() >= progressAt) {
        progress(totals.toString());
        progressAt += PROGRESS_SECONDS;
      }
    } while (totals.seconds() < seconds);
    print(totals.byKind());
    print(totals.toString());
    print("All invariants hold.");
    return 0;
  }

  private int tell(Simulation.Result result) {
    result.story().lines().forEach(this::print);
    print("\n# " + result.violation().map(Violation::toString).orElse("All invariants hold."));
    print("# Save from here on, and run it with: ./mycelium simulate --replay FILE");
    print(result.scenario().toString().strip());
    return result.violation().isPresent() ? 1 : 0;
  }

  private Scenario read(Path file) {
    try {
      return Scenario.parse(TextFile.read(file));
    } catch (IOException e) {
      throw new RefusedException(
          "%s can't be read: %s".formatted(file, RefusedException.reason(e)), e);
    } catch (IllegalArgumentException e) {
      throw new RefusedException(file + ": " + e.getMessage(), e);
    }
  }

  private void require(boolean holds, String refusal) {
    if (!holds) {
      throw new ParameterException(spec.commandLine(), refusal);
    }
  }

  private void print(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }

  private void progress(String line) {
    spec.commandLine().getErr().println(line);
    spec.commandLine().getErr().flush();
  }
}
