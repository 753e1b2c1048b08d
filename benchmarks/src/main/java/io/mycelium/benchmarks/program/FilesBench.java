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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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
  private static final Pattern CASE =
      Pattern.compile("(one|three|worker|distant):([1-9][0-9]{0,4})(?::([1-9][0-9]{0,2}))?");

  @Mixin private final BenchOptions options = new BenchOptions();
  @Mixin private final LauncherOption launcher = new LauncherOption();

  @Option(
      names = "--cases",
      paramLabel = "FLEET:FILES[:BATCH]",
      split = ",",
      defaultValue =
          "one:200:50,three:200:50,worker:200:50,one:2000,one:2000:100,distant:2000:100,one:20000:100",
      description =
          "The fleets, numbers of files and sizes of batches (default: ${DEFAULT-VALUE}).")
  private List<String> cases = new ArrayList<>();

  /** The median runs on one node, by files and batch, which later cases are compared with. */
  private final Map<List<Integer>, FilesRun> ofOneNode = new HashMap<>();

  private record Case(String name, FilesRun.Fleet fleet, int files, int batch) {
    static Case of(String name) {
      Matcher parts = CASE.matcher(name);
      if (!parts.matches()) {
        throw new RunFailedException(
            "--cases has '%s'; give one, three, worker or distant with 1 to 99999 files, like one:200"
                .formatted(name));
      }
      return new Case(
          name,
          FilesRun.Fleet.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
          Integer.parseInt(parts.group(2)),
          Integer.parseInt(Objects.requireNonNullElse(parts.group(3), "1")));
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run(
        (rounds, progress) -> {
          List<Row> rows = new ArrayList<>();
          for (Case each : cases.stream().map(Case::of).toList()) {
            GzipWork work = new GzipWork(Files.createTempDirectory("mycelium-bench"), each.files());
            try {
              work.write();
              measure(each, work, rounds, new ProgressLines(progress, each.name() + ": "))
                  .forEach(row -> rows.add(row.of(each.name())));
            } finally {
              FileTree.delete(work.folder());
            }
          }
          return rows;
        });
  }

  private List<Row> measure(Case of, GzipWork work, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<FilesRun> runs = new ArrayList<>();
    List<Double> parallel = new ArrayList<>();
    List<Double> xargs = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      progress.accept("round %d of %d".formatted(round, rounds));
      parallel.add(work.parallel());
      xargs.add(work.xargs());
      runs.add(FilesRun.of(launcher.path(options), of.fleet(), work, of.batch()));
    }
    runs.sort(Comparator.comparingDouble(FilesRun::seconds));
    FilesRun median = runs.get(runs.size() / 2);
    Row byParallel =
        Row.limitedRatio(
            BENCH,
            "job, by GNU parallel",
            new Row.Compared("s", median.seconds(), Samples.of(parallel).median()),
            of.files() < MANY_FILES ? 4 : 1.5);
    return Stream.concat(
            Stream.of(
                of.fleet() == FilesRun.Fleet.ONE ? byParallel : byParallel.forInformation(),
                Row.beside(
                    BENCH, "job, beside xargs", "s", median.seconds(), Samples.of(xargs).median()),
                Row.information(BENCH, "until the job is accepted", "s", median.upload()),
                Row.information(BENCH, "then until its end", "s", median.run()),
                Row.information(BENCH, "then until the last output", "s", median.fetch()),
                Row.information(
                    BENCH,
                    "processor time of a node",
                    "s",
                    median.after().processorSeconds() - median.before().processorSeconds()),
                Row.information(
                    BENCH,
                    "the part of its compiler",
                    "s",
                    median.after().compilerSeconds() - median.before().compilerSeconds()),
                Row.information(
                    BENCH, "memory of a node", "MiB", median.after().residentBytes() / (1 << 20))),
            byOneNode(of, median).stream())
        .toList();
  }

  private Optional<Row> byOneNode(Case of, FilesRun run) {
    if (of.fleet() == FilesRun.Fleet.ONE) {
      ofOneNode.put(List.of(of.files(), of.batch()), run);
      FilesRun fewer = ofOneNode.get(List.of(MANY_FILES, of.batch()));
      if (fewer == null || of.files() <= MANY_FILES) {
        return Optional.empty();
      }
      Row.Compared times =
          new Row.Compared(
              "ms", 1e3 * run.seconds() / of.files(), 1e3 * fewer.seconds() / MANY_FILES);
      return Optional.of(Row.limitedRatio(BENCH, "each file, by a job of 2,000", times, 1));
    }
    return Optional.ofNullable(ofOneNode.get(List.of(of.files(), of.batch())))
        .map(one -> new Row.Compared("s", run.seconds(), one.seconds()))
        .map(
            times ->
                Row.limitedRatio(
                    BENCH,
                    "job, by one node",
                    times,
                    of.fleet() == FilesRun.Fleet.DISTANT ? 1.3 : 2));
  }
}
