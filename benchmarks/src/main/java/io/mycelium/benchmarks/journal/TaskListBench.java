package io.mycelium.benchmarks.journal;

import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.cli.startup.TemporaryFleet;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Runs {@link TaskListCosts}, {@link ErasureCosts} or {@link LogGrowthCosts} on a fleet of one
 * node.
 */
@Command(
    name = "task-list",
    description = "Measures the first page of the list of tasks, with few and with many.",
    mixinStandardHelpOptions = true)
public final class TaskListBench implements Callable<Integer> {
  private final Supplier<CommandLine> program;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(names = "--tasks", paramLabel = "N", description = "The larger number (default: 100000).")
  private int tasks = 100_000;

  @Option(
      names = "--events",
      paramLabel = "N",
      description =
          "Instead, compares a node's start and first queries on logs of N and N/10 events; from 200000.")
  private @Nullable Integer events;

  @Option(
      names = "--erase",
      description =
          "Instead, compares the erasure of one task among --tasks and among a tenth of them.")
  private boolean erase;

  public TaskListBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (erase && events != null) {
      throw new IllegalArgumentException("give either --erase or --events");
    }
    if (events != null) {
      int many = events;
      if (many < 200_000) {
        throw new IllegalArgumentException("--events is %d; use 200000 or more".formatted(many));
      }
      return options.run(
          (rounds, progress) -> LogGrowthCosts.rows("task-list", program, many, rounds, progress));
    }
    if (tasks <= 1_000) {
      throw new IllegalArgumentException("--tasks is %d; use more than 1000".formatted(tasks));
    }
    if (erase) {
      return options.run(
          (_, progress) ->
              ErasureCosts.rows("task-list", program, options.home(), tasks, progress));
    }
    return options.run(
        (rounds, progress) -> {
          try (TemporaryFleet fleet = new TemporaryFleet(program)) {
            return TaskListCosts.rows("task-list", fleet, tasks, progress);
          }
        });
  }
}
