package io.mycelium.benchmarks.node;

import io.mycelium.benchmarks.fixture.LoopbackMachines;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.LauncherOption;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.routes.JobsApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The resources that a worker uses, and the load of a thousand workers on their member. */
@Command(
    name = "workers",
    description =
        "Measures three real workers, and one member with a thousand more. Needs Linux and ss.",
    mixinStandardHelpOptions = true)
public final class WorkersBench implements Callable<Integer> {
  private static final int MAX_WORKERS = 4_000;
  private static final int MAX_IDLE_SECONDS = 3_600;
  private static final int MAX_ITEMS = JobsApi.MAX_PAGES * JobsApi.MAX_PAGE_ITEMS;

  @Mixin private final BenchOptions options = new BenchOptions();
  @Mixin private final LauncherOption launchers = new LauncherOption();

  @Option(
      names = "--workers",
      paramLabel = "N",
      defaultValue = "1000",
      description = "The workers in the benchmark's JVM (default: ${DEFAULT-VALUE}).")
  private int workers;

  @Option(
      names = "--idle",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "How long the fleet settles, and then is measured idle (default: ${DEFAULT-VALUE}).")
  private int idleSeconds;

  @Option(
      names = "--items",
      paramLabel = "N",
      defaultValue = "5000",
      description = "The items of each job (default: ${DEFAULT-VALUE}).")
  private int items;

  @Option(
      names = "--skip",
      split = ",",
      paramLabel = "STEP",
      description = "Leaves steps out: ${COMPLETION-CANDIDATES}.")
  private List<WorkersRun.Step> skipped = List.of();

  private final Supplier<CommandLine> program;

  public WorkersBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.require("--workers", workers, WorkersRun.FEW, MAX_WORKERS);
    options.require("--idle", idleSeconds, 1, MAX_IDLE_SECONDS);
    options.require("--items", items, 1, MAX_ITEMS);
    return launchers.run(
        options,
        (launcher, rounds, progress) -> {
          Path folder = Files.createTempDirectory("mycelium-bench-workers");
          try (LoopbackMachines machines = new LoopbackMachines(folder, launcher)) {
            return new WorkersRun(
                    WorkersFounder.start(machines, program, folder, EmptyBundle.in(options.home())),
                    machines,
                    new WorkersRun.Sizes(
                        workers, Duration.ofSeconds(idleSeconds), items, rounds, skipped),
                    new ProgressLines(progress, ""))
                .measure();
          } finally {
            FileTree.delete(folder);
          }
        });
  }
}
