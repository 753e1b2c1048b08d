package io.mycelium.benchmarks.journal;

import io.mycelium.api.NodeId;
import io.mycelium.benchmarks.fixture.GeneratedFleet;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.FleetStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The proof of a result of three steps, which follow many generated tasks in the log. */
@Command(
    name = "attest",
    description = "Measures the size of a proof, and the time to make it in a long event log.",
    mixinStandardHelpOptions = true)
public final class AttestBench implements Callable<Integer> {
  private static final String BENCH = "attest";

  private static final int STEPS = 3;
  private static final double MAX_KB = 50;
  private static final String COMPONENT =
      """
      component: lines
      memory: 16 MiB
      operations:
        add: {command: [sh, -c, '(cat "$MYCELIUM_INPUTS/text"; echo more) >"$MYCELIUM_OUTPUTS/text"']}
      """;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--tasks",
      split = ",",
      paramLabel = "N",
      description = "The numbers of other tasks in the log (default: 10000,100000).")
  private List<Integer> sizes = List.of(10_000, 100_000);

  private final Supplier<CommandLine> program;

  public AttestBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (sizes.stream().anyMatch(tasks -> tasks < 0)) {
      throw new IllegalArgumentException("--tasks is %s; use 0 or more".formatted(sizes));
    }
    return options.run(
        (rounds, progress) -> {
          List<Row> rows = new ArrayList<>();
          for (int tasks : sizes) {
            measure(tasks, rounds, progress).forEach(row -> rows.add(row.of(tasks + " tasks")));
          }
          return rows;
        });
  }

  private List<Row> measure(int tasks, int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    try (TemporaryFleet fleet = new TemporaryFleet(program)) {
      fleet.endNode();
      NodeId node =
          new NodeId(
              FleetDirectory.open(fleet.data())
                  .orElseThrow()
                  .identity(TemporaryFleet.NODE)
                  .nodeId());
      try (FleetStore store = FleetStore.open(fleet.data())) {
        new GeneratedFleet(store)
            .runOn(node, 0, tasks, text -> progress.printf("%s%n", text).flush());
      }
      var _ = fleet.startNode();
      String result = runSteps(fleet);
      // A node reads the whole log after its start.
      fleet.run("audit", "checkpoints", "--sign");
      return List.of(
          timed(fleet, rounds, "a file", result),
          timed(fleet, rounds, "a task", "task step-" + STEPS),
          timed(
              fleet,
              rounds,
              "a task, with --stop-at-uploads",
              "task step-%d --stop-at-uploads".formatted(STEPS)),
          Row.limited(
              BENCH, "size of the proof", "kB", Files.size(fleet.file("proof")) / 1e3, MAX_KB));
    }
  }

  /** Returns the digest of the last output. */
  private static String runSteps(TemporaryFleet fleet) throws IOException {
    Path folder = Files.createDirectory(fleet.file("lines"));
    Files.writeString(folder.resolve("component.yaml"), COMPONENT);
    fleet.run("publish", folder.toString());
    String text = Files.writeString(fleet.file("text"), "first\n").toString();
    for (int step = 1; step <= STEPS; step++) {
      String input = step == 1 ? "--file=" + text : "--after=step-" + (step - 1);
      fleet.run(
          "task",
          "submit",
          "--id=step-" + step,
          "--component=lines",
          "--operation=add",
          input,
          "--wait");
    }
    return Digest.of(("first\n" + "more\n".repeat(STEPS)).getBytes(StandardCharsets.UTF_8)).hex();
  }

  private static Row timed(TemporaryFleet fleet, int rounds, String name, String words)
      throws IOException {
    String[] command =
        Stream.concat(
                Stream.of(("audit attest " + words).split(" ")),
                Stream.of("--out=" + fleet.file("proof")))
            .toArray(String[]::new);
    List<Double> seconds = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      Files.deleteIfExists(fleet.file("proof"));
      long begun = System.nanoTime();
      fleet.run(command);
      seconds.add((System.nanoTime() - begun) / 1e9);
    }
    return Row.information(BENCH, "attest " + name, "s", Samples.of(seconds).median());
  }
}
