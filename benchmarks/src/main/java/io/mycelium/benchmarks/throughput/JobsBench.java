package io.mycelium.benchmarks.throughput;

import io.mycelium.benchmarks.component.BenchNode;
import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.WardenState;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A job of empty items against as many single submissions, equally many at a time. */
@Command(
    name = "jobs",
    description = "Compares a job of empty items with single submissions, on one node.",
    mixinStandardHelpOptions = true)
public final class JobsBench implements Callable<Integer> {
  private static final String BENCH = "jobs";

  /** The number of clients of {@link HttpLoad}. */
  private static final int PARALLEL = 32;

  private static final int MAX_ITEMS = JobsApi.MAX_PAGES * JobsApi.MAX_PAGE_ITEMS;
  private static final Duration PROGRESS_EVERY = Duration.ofSeconds(10);

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--items",
      paramLabel = "N",
      defaultValue = "10000",
      description = "The items of each job (default: ${DEFAULT-VALUE}).")
  private int items;

  private final Supplier<CommandLine> program;

  public JobsBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (items < 1 || items > MAX_ITEMS) {
      throw new ParameterException(
          spec.commandLine(), "--items %d is not within 1 to %d".formatted(items, MAX_ITEMS));
    }
    return options.run(
        (rounds, progress) -> {
          try (TemporaryFleet fleet = new TemporaryFleet(program)) {
            BenchNode.publish(
                fleet, EmptyBundle.COMPONENT, EmptyBundle.in(options.home()).folder());
            return measure(fleet.data(), rounds, new ProgressLines(progress, ""));
          }
        });
  }

  /**
   * Round 0 warms up. The job goes first in each round, so the single tasks find the warmer node.
   */
  private List<Row> measure(Path data, int rounds, Consumer<String> progress) {
    List<URI> node =
        List.of(URI.create(WardenState.read(data).orElseThrow().nodes().getFirst().http()));
    String token = FleetDirectory.open(data).orElseThrow().client().token();
    JobClient client = FleetClient.of(node, token, "").jobs();
    TaskTemplate task = TaskTemplate.of(EmptyBundle.COMPONENT, EmptyBundle.OPERATION);
    HttpLoad load = new HttpLoad(node, progress);
    List<Double> jobs = new ArrayList<>();
    List<Double> singles = new ArrayList<>();
    for (int round = 0; round <= rounds; round++) {
      jobs.add(job(client, "round-" + round, task, items, progress));
      singles.add(
          load.count(
                  "single tasks",
                  (connection, name, number) ->
                      FleetThroughput.task(
                          connection, "Authorization: Bearer " + token, name + "-" + number),
                  items)
              .rate());
    }
    double job = Samples.of(jobs.subList(1, jobs.size())).median();
    double single = Samples.of(singles.subList(1, singles.size())).median();
    return List.of(
        Row.information(BENCH, "items of a job", "1/s", job),
        Row.information(BENCH, "single tasks", "1/s", single),
        Row.limitedRatio(
            BENCH,
            "time per item, by a single task",
            new Row.Compared("ms", 1_000 / job, 1_000 / single),
            1));
  }

  /** Returns the items a second, their upload included. */
  public static double job(
      JobClient client, String name, TaskTemplate task, int items, Consumer<String> progress) {
    long begun = System.nanoTime();
    JobFacts job =
        client.submit(
            name,
            task,
            PARALLEL,
            IntStream.range(0, items).mapToObj(item -> JobItem.of(name + "-" + item, new byte[0])));
    while (!job.hasSucceeded()) {
      int before = job.succeeded();
      job = client.await(name, PROGRESS_EVERY);
      if (job.failed() > 0 || job.succeeded() == before) {
        throw new RunFailedException("the job fails or does not advance: " + job);
      }
      progress.accept("job %s: %d of %d".formatted(name, job.succeeded(), items));
    }
    return items * 1e9 / (System.nanoTime() - begun);
  }
}
