package io.mycelium.benchmarks.program;

import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.LauncherOption;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A script over a folder of small files, against GNU parallel and xargs. */
@Command(
    name = "files",
    description = "Compares a job over small files with GNU parallel and xargs.",
    mixinStandardHelpOptions = true)
public final class FilesBench implements Callable<Integer> {
  private static final String BENCH = "files";
  private static final int MANY_FILES = 2_000;
  private static final double MAX_TIME_GROWTH = 1.1;
  private static final double MAX_MEMORY_GROWTH = 1.3;
  private static final double MEGA = 1_000_000;
  private static final Pattern CASE =
      Pattern.compile(
          "(one|warm|mixed|three|cassandra|worker|distant):([1-9][0-9]{0,4})(?::([1-9][0-9]{0,2}))?");

  @Mixin private final BenchOptions options = new BenchOptions();
  @Mixin private final LauncherOption launchers = new LauncherOption();

  @Option(
      names = "--cases",
      paramLabel = "FLEET:FILES[:BATCH]",
      split = ",",
      defaultValue = "one:2000,warm:2000,mixed:1020,three:2000,worker:2000,distant:2000,one:20000",
      description = "The fleets, numbers of files and sizes of groups (default: ${DEFAULT-VALUE}).")
  private List<String> cases = new ArrayList<>();

  @Option(names = "--no-baselines", description = "Leaves out GNU parallel and xargs.")
  private boolean noBaselines;

  /** The median runs on one node, by files and batch, which later cases are compared with. */
  private final Map<List<Integer>, FilesRun> ofOneNode = new HashMap<>();

  /** A {@code batch} of 0 leaves that option out. */
  private record Case(String name, FilesRun.Fleet fleet, int files, int batch) {
    static Case of(String name) {
      Matcher parts = CASE.matcher(name);
      if (!parts.matches()) {
        throw new RunFailedException(
            "--cases has '%s'; give one, warm, mixed, three, cassandra, worker or distant with 1 to 99999 files, like one:200"
                .formatted(name));
      }
      return new Case(
          name,
          FilesRun.Fleet.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
          Integer.parseInt(parts.group(2)),
          Integer.parseInt(Objects.requireNonNullElse(parts.group(3), "0")));
    }

    double maxByParallel() {
      if (fleet == FilesRun.Fleet.MIXED) {
        return 1.1;
      }
      if (files < MANY_FILES) {
        return 4;
      }
      return batch == 1 ? 2.5 : fleet == FilesRun.Fleet.WARM ? 0.6 : 1;
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    return launchers.run(
        options,
        (launcher, rounds, progress) -> {
          ofOneNode.clear();
          List<Row> rows = new ArrayList<>();
          for (Case each : cases.stream().map(Case::of).toList()) {
            GzipWork work =
                new GzipWork(
                    Files.createTempDirectory("mycelium-bench"),
                    each.files(),
                    each.fleet() == FilesRun.Fleet.MIXED);
            try {
              work.write();
              measure(launcher, each, work, rounds, new ProgressLines(progress, each.name() + ": "))
                  .forEach(row -> rows.add(row.of(each.name())));
            } finally {
              FileTree.delete(work.folder());
            }
          }
          return rows;
        });
  }

  private List<Row> measure(
      Path launcher, Case of, GzipWork work, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<FilesRun> runs = new ArrayList<>();
    List<Double> parallel = new ArrayList<>();
    List<Double> xargs = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      progress.accept("round %d of %d".formatted(round, rounds));
      if (!noBaselines) {
        parallel.add(work.parallel());
        xargs.add(work.xargs());
      }
      runs.add(FilesRun.of(launcher, options.home(), of.fleet(), work, of.batch()));
    }
    runs.sort(Comparator.comparingDouble(FilesRun::seconds));
    FilesRun median = runs.get(runs.size() / 2);
    List<Row> rows = new ArrayList<>();
    if (noBaselines) {
      rows.add(Row.information(BENCH, "job", "s", median.seconds()));
    } else {
      Row.Compared times = new Row.Compared("s", median.seconds(), Samples.of(parallel).median());
      Row byParallel = Row.limitedRatio(BENCH, "job, by GNU parallel", times, of.maxByParallel());
      rows.add(of.fleet().isOneNode() ? byParallel : byParallel.forInformation());
      rows.add(
          Row.beside(
              BENCH, "job, beside xargs", "s", median.seconds(), Samples.of(xargs).median()));
    }
    rows.addAll(costs(median));
    rows.addAll(of.fleet() == FilesRun.Fleet.ONE ? byATenth(of, median) : byOneNode(of, median));
    return rows;
  }

  private static List<Row> costs(FilesRun run) {
    double busy = run.after().processorSeconds() - run.before().processorSeconds();
    double compiling = run.after().compilerSeconds() - run.before().compilerSeconds();
    return List.of(
        Row.information(BENCH, "until the job is accepted", "s", run.upload()),
        Row.information(BENCH, "then until its end", "s", run.run()),
        Row.information(BENCH, "then until the last output", "s", run.fetch()),
        Row.information(BENCH, "processor time of a node", "s", busy),
        Row.information(BENCH, "the part of its compiler", "s", compiling),
        Row.information(BENCH, "memory of a node", "MiB", run.after().residentBytes() / (1 << 20)),
        Row.information(BENCH, "peak memory of the command", "MB", run.commandBytes() / MEGA));
  }

  /** Compares with an earlier case that has a tenth of the files, and remembers this one. */
  private List<Row> byATenth(Case of, FilesRun run) {
    ofOneNode.put(List.of(of.files(), of.batch()), run);
    FilesRun tenth = ofOneNode.get(List.of(of.files() / 10, of.batch()));
    if (tenth == null) {
      return List.of();
    }
    double perFile = 1e3 / of.files();
    Row.Compared times =
        new Row.Compared("ms", perFile * run.seconds(), 10 * perFile * tenth.seconds());
    return List.of(
        Row.limitedRatio(BENCH, "each file, by a tenth of the files", times, MAX_TIME_GROWTH),
        memory("memory of a node", run.after().residentBytes(), tenth.after().residentBytes()),
        memory("peak memory of the command", run.commandBytes(), tenth.commandBytes()));
  }

  private static Row memory(String metric, double bytes, double bytesOfATenth) {
    Row.Compared sizes = new Row.Compared("MB", bytes / MEGA, bytesOfATenth / MEGA);
    return Row.limitedRatio(BENCH, metric + ", by a tenth of the files", sizes, MAX_MEMORY_GROWTH);
  }

  private List<Row> byOneNode(Case of, FilesRun run) {
    FilesRun one = ofOneNode.get(List.of(of.files(), of.batch()));
    if (one == null || of.fleet().isOneNode()) {
      return List.of();
    }
    Row.Compared times = new Row.Compared("s", run.seconds(), one.seconds());
    double limit = of.fleet() == FilesRun.Fleet.DISTANT ? 1.3 : 2;
    return List.of(Row.limitedRatio(BENCH, "job, by one node", times, limit));
  }
}
