package io.mycelium.benchmarks.host;

import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.distribution.FileTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The costs of components inside an application. */
@Command(
    name = "host",
    description = "Measures components inside an application, beside PF4J and Felix.",
    mixinStandardHelpOptions = true)
public final class HostBench implements Callable<Integer> {
  private enum Part {
    START,
    CALLS,
    CYCLE,
    DOWNLOAD,
    UPDATES
  }

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--part",
      paramLabel = "NAME",
      split = ",",
      description = "Runs only these parts: start, calls, cycle, download, updates.")
  private List<String> parts = List.of();

  @Option(
      names = "--round-ms",
      paramLabel = "N",
      description =
          "Milliseconds for each figure in a round of calls and cycle (default: ${DEFAULT-VALUE}).",
      defaultValue = "1000")
  private int roundMs;

  @Option(
      names = "--megabytes",
      paramLabel = "N",
      description = "Size of the downloaded bundle (default: ${DEFAULT-VALUE}).",
      defaultValue = "100")
  private int megabytes;

  @Option(
      names = "--cycles",
      paramLabel = "N",
      description = "Number of loads under calls and updates (default: ${DEFAULT-VALUE}).",
      defaultValue = "10000")
  private int cycles;

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.require("--round-ms", roundMs, 1, 10_000);
    options.require("--megabytes", megabytes, 1, 1_000);
    options.require("--cycles", cycles, 1, 50_000);
    Set<Part> chosen = options.chosen("--part", parts, Part.class);
    return options.run((rounds, progress) -> measure(chosen, rounds, progress));
  }

  private List<Row> measure(Set<Part> chosen, int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("mycelium-bench");
    try {
      HostRows host =
          new HostRows(new ApplicationJvms(options.home(), folder, progress), folder, rounds);
      List<Row> rows = new ArrayList<>();
      for (Part part : chosen) {
        BenchOptions.say(progress, "measuring " + BenchOptions.label(part));
        rows.addAll(
            switch (part) {
              case START -> host.start();
              case CALLS -> host.calls(roundMs);
              case CYCLE -> host.cycle(roundMs);
              case DOWNLOAD -> host.download(megabytes);
              case UPDATES -> host.updates(cycles);
            });
      }
      return rows;
    } finally {
      FileTree.delete(folder);
    }
  }
}
