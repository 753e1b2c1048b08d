package io.mycelium.benchmarks.measure;

import static io.mycelium.benchmarks.measure.BenchOptions.say;

import io.mycelium.cli.startup.RunFailedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose the measured program, and another version to compare it with. */
public final class LauncherOption {
  @Option(
      names = "--installation",
      paramLabel = "DIR",
      description = "An unpacked archive, to be measured instead of the checkout.")
  private @Nullable Path installation;

  @Option(
      names = "--against",
      paramLabel = "DIR",
      description =
          "An unpacked archive or built checkout of another version, which is measured first. Adds the ratio of each figure to that version's.")
  private @Nullable Path against;

  /** A bench whose fleets this launcher starts. */
  @FunctionalInterface
  public interface Bench {
    List<Row> measure(Path launcher, int rounds, PrintWriter progress)
        throws IOException, InterruptedException;
  }

  /** Runs the bench, on both versions if there are two, and shows its rows. */
  public int run(BenchOptions options, Bench bench) throws IOException, InterruptedException {
    return run(options, null, bench);
  }

  /** The same; a launcher that is given replaces that of the checkout or installation. */
  public int run(BenchOptions options, @Nullable Path launcher, Bench bench)
      throws IOException, InterruptedException {
    return options.run(
        (rounds, progress) -> {
          Path own = launcher != null ? launcher.toAbsolutePath() : own(options);
          if (against == null) {
            return bench.measure(own, rounds, progress);
          }
          Path other = launcherIn(against, "--against");
          say(progress, "measuring " + other);
          List<Row> before = bench.measure(other, rounds, progress);
          // The second half takes as long, and may fail.
          say(progress, Rows.table(before) + "\nmeasuring " + own);
          return Rows.compared(bench.measure(own, rounds, progress), before);
        });
  }

  private Path own(BenchOptions options) {
    return installation == null
        ? options.home().resolve("mycelium").toAbsolutePath()
        : launcherIn(installation, "--installation");
  }

  private static Path launcherIn(Path folder, String option) {
    return Stream.of("bin/mycelium", "mycelium")
        .map(folder.toAbsolutePath()::resolve)
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst()
        .orElseThrow(
            () ->
                new RunFailedException(
                    "%s has neither bin/mycelium nor mycelium; give %s the folder of an unpacked archive or a built checkout"
                        .formatted(folder, option)));
  }
}
