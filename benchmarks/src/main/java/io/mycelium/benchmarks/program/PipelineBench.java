package io.mycelium.benchmarks.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.benchmarks.fixture.LoopbackMachines;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.LauncherOption;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A pipeline against Snakemake: its first run, a run without changes, and one after an edit. */
@Command(
    name = "pipeline",
    description = "Compares the first and later runs of a pipeline with Snakemake, on one node.",
    mixinStandardHelpOptions = true)
public final class PipelineBench implements Callable<Integer> {
  private static final String BENCH = "pipeline";
  private static final int MAX_ITEMS = 50_000;
  private static final String FIRST_RUN = "first run";
  private static final double MAX_FIRST_RATIO = 0.7;
  private static final double MAX_LATER_RATIO = 0.5;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final BenchOptions options = new BenchOptions();
  @Mixin private final LauncherOption launchers = new LauncherOption();

  @Option(
      names = "--items",
      paramLabel = "N",
      defaultValue = "1000",
      description = "The parts of the input (default: ${DEFAULT-VALUE}).")
  private int items;

  @Option(
      names = "--cases",
      split = ",",
      paramLabel = "NAME",
      description = "split or files (default: both).")
  private List<String> named = List.of();

  private enum Case {
    SPLIT,
    FILES
  }

  /** Mycelium or Snakemake. */
  @FunctionalInterface
  private interface Side {
    /** Runs the whole command, and returns how many tasks ran. */
    long run(PipelineWork work) throws IOException, InterruptedException;
  }

  private record Run(String metric, double seconds, String result) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (items < 1 || items > MAX_ITEMS) {
      throw new ParameterException(
          spec.commandLine(), "--items %d is not within 1 to %d".formatted(items, MAX_ITEMS));
    }
    Set<Case> cases = options.chosen("--cases", named, Case.class);
    return launchers.run(
        options,
        (launcher, rounds, progress) ->
            measure(launcher, cases, rounds, new ProgressLines(progress, "")));
  }

  private List<Row> measure(Path program, Set<Case> cases, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<Run> ours = new ArrayList<>();
    List<Run> theirs = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      Path folder = Files.createTempDirectory("mycelium-bench");
      try {
        // No fleet runs yet, so Snakemake has the machine to itself.
        progress.accept("round %d of %d: Snakemake".formatted(round, rounds));
        theirs.addAll(runs(works(folder.resolve("snakemake"), cases), PipelineBench::snakemake));
        progress.accept("round %d of %d: Mycelium".formatted(round, rounds));
        ours.addAll(onNewFleet(program, folder.resolve("mycelium"), cases));
      } finally {
        FileTree.delete(folder);
      }
      for (int run = 0; run < ours.size(); run++) {
        if (!ours.get(run).result().equals(theirs.get(run).result())) {
          throw new RunFailedException(
              ours.get(run).metric() + ": the result differs from Snakemake's");
        }
      }
    }
    return ours.stream()
        .map(Run::metric)
        .distinct()
        .map(
            metric ->
                Row.limitedRatio(
                    BENCH,
                    metric + ", by Snakemake",
                    new Row.Compared("s", median(ours, metric), median(theirs, metric)),
                    metric.endsWith(FIRST_RUN) ? MAX_FIRST_RATIO : MAX_LATER_RATIO))
        .toList();
  }

  private static double median(List<Run> runs, String metric) {
    return Samples.of(
            runs.stream().filter(run -> run.metric().equals(metric)).mapToDouble(Run::seconds))
        .median();
  }

  private List<PipelineWork> works(Path folder, Set<Case> cases) throws IOException {
    List<PipelineWork> works =
        cases.stream()
            .map(
                each ->
                    new PipelineWork(
                        folder.resolve(BenchOptions.label(each)), items, each == Case.SPLIT))
            .toList();
    for (PipelineWork work : works) {
      work.write();
    }
    return works;
  }

  private static List<Run> runs(List<PipelineWork> works, Side side)
      throws IOException, InterruptedException {
    List<Run> runs = new ArrayList<>();
    for (PipelineWork work : works) {
      runs.add(timed(work, side, FIRST_RUN, work.items() + work.otherTasks()));
      runs.add(timed(work, side, "no change", 0));
      work.edit();
      runs.add(timed(work, side, "one change", 1 + work.otherTasks()));
    }
    return runs;
  }

  private static Run timed(PipelineWork work, Side side, String name, int tasks)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    long ran = side.run(work);
    double seconds = (System.nanoTime() - begun) / 1e9;
    if (ran != tasks) {
      throw new RunFailedException(
          "%s, %s: %d tasks ran instead of %d".formatted(work.folder(), name, ran, tasks));
    }
    return new Run(work.name() + ": " + name, seconds, Files.readString(work.result()));
  }

  private List<Run> onNewFleet(Path program, Path folder, Set<Case> cases)
      throws IOException, InterruptedException {
    List<PipelineWork> works = works(folder, cases);
    try (LoopbackMachines machines = LoopbackMachines.sandboxed(folder, program)) {
      String data = "--data=" + machines.local("--nodes", "1");
      var _ = machines.run(List.of("release", "install-bundled", "pipelines", data));
      var _ = machines.run(List.of("publish", works.getFirst().program().toString(), data));
      return runs(
          works,
          work -> {
            String report =
                machines.run(
                    List.of(
                        "pipelines",
                        "run",
                        work.folder().resolve(PipelineWork.PIPELINE).toString(),
                        "--file=" + work.folder().resolve("in"),
                        "--output-dir=" + work.folder().resolve("out"),
                        "--overwrite",
                        "-o",
                        "json",
                        data));
            return Json.MAPPER.readTree(report).at("/facts/ran").asLong(-1);
          });
    }
  }

  /** The default scheduler starts a solver for each decision, which short jobs do not repay. */
  private static long snakemake(PipelineWork work) throws IOException, InterruptedException {
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", "exec snakemake --cores $(nproc) --scheduler greedy");
    shell.environment().put("XDG_CACHE_HOME", work.folder().resolve("cache").toString());
    Process process = shell.directory(work.folder().toFile()).redirectErrorStream(true).start();
    List<String> said = new String(process.getInputStream().readAllBytes(), UTF_8).lines().toList();
    if (process.waitFor() != 0) {
      throw new RunFailedException(
          "the baseline failed; install Debian's snakemake: "
              + String.join("\n", said.subList(Math.max(0, said.size() - 10), said.size())));
    }
    return said.stream().filter(line -> line.startsWith("Finished job ")).count();
  }
}
