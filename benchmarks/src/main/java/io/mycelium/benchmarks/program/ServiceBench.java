package io.mycelium.benchmarks.program;

import io.mycelium.benchmarks.consensus.RaftBaselines;
import io.mycelium.benchmarks.fixture.HttpConnection;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The overhead of a service's address, and whether it loses requests. */
@Command(
    name = "service",
    description =
        "Measures requests through a service's port, an update and a drain under load, and waking from zero.",
    mixinStandardHelpOptions = true)
public final class ServiceBench implements Callable<Integer> {
  private static final String BENCH = "service";
  private static final double MIN_SHARE_OF_DIRECT = 0.7;
  private static final double MAX_WAKING_MS = 200;
  private static final int MAX_SECONDS = 600;
  private static final int CONNECTIONS = 16;

  /** Python's server has a listen backlog of 5. */
  private static final int PYTHON_CONNECTIONS = 4;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "1",
      description = "The length of each run of wrk (default: ${DEFAULT-VALUE}).")
  private int seconds;

  private final Supplier<CommandLine> program;

  public ServiceBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (seconds < 1 || seconds > MAX_SECONDS) {
      throw new ParameterException(
          spec.commandLine(), "--seconds %d is not within 1 to %d".formatted(seconds, MAX_SECONDS));
    }
    return options.run(this::measure);
  }

  private List<Row> measure(int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    if (!RaftBaselines.isInstalled("wrk") || !Files.isExecutable(Path.of("/usr/bin/python3"))) {
      throw new RunFailedException("this needs wrk and /usr/bin/python3: apt install wrk python3");
    }
    List<Row> rows = new ArrayList<>();
    try (TemporaryFleet fleet = new TemporaryFleet(program, 2, "")) {
      progress.println("two members: requests, an update and a drain");
      BenchSite jdk = BenchSite.published(fleet, "jdk", BenchSite.JDK);
      jdk.serve("1", "running");
      throughput(jdk, CONNECTIONS, rounds)
          .forEach(row -> rows.add(row.forInformation().of("JDK, two members")));
      rows.addAll(changes(jdk));
    }
    try (TemporaryFleet fleet = new TemporaryFleet(program)) {
      progress.println("one member: requests, and waking from zero");
      BenchSite jdk = BenchSite.published(fleet, "jdk", BenchSite.JDK);
      jdk.serve("1", "running");
      throughput(jdk, CONNECTIONS, rounds).forEach(row -> rows.add(row.of("JDK")));
      fleet.run("service", "remove", jdk.name());
      BenchSite python = BenchSite.published(fleet, "python", BenchSite.PYTHON);
      python.serve("1", "running");
      throughput(python, PYTHON_CONNECTIONS, rounds).forEach(row -> rows.add(row.of("Python")));
      rows.addAll(waking(python, rounds));
    }
    return rows;
  }

  private List<Row> throughput(BenchSite site, int connections, int rounds) throws IOException {
    int replica = site.facts().at("/endpoints/0/port").asInt();
    var _ = rate(site.port(), connections, 6 * seconds);
    List<Double> directs = new ArrayList<>();
    List<Double> throughs = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      directs.add(rate(replica, connections, seconds));
      throughs.add(rate(site.port(), connections, seconds));
    }
    double direct = Samples.of(directs).median();
    double through = Samples.of(throughs).median();
    return List.of(
        Row.beside(BENCH, "requests, by direct ones", "1/s", through, direct),
        Row.limitedRatio(
            BENCH,
            "time per request, by a direct one",
            new Row.Compared("us", 1e6 / through, 1e6 / direct),
            1 / MIN_SHARE_OF_DIRECT));
  }

  private static double rate(int port, int connections, int seconds) throws IOException {
    try (Wrk wrk = new Wrk(port, connections, Duration.ofSeconds(seconds))) {
      Wrk.Result result = wrk.result();
      if (result.failed() > 0) {
        throw new RunFailedException("requests to port %d failed: %s".formatted(port, result));
      }
      return result.perSecond();
    }
  }

  private static List<Row> changes(BenchSite site) throws IOException, InterruptedException {
    List<Row> rows = new ArrayList<>();
    try (Wrk wrk = new Wrk(site.port(), CONNECTIONS, HttpConnection.LIMIT)) {
      site.publish("1.0.1");
      site.await(facts -> facts.path("version").asText().equals("1.0.1"));
      rows.addAll(failures("an update", wrk.stop()));
    }
    try (Wrk wrk = new Wrk(site.port(), CONNECTIONS, HttpConnection.LIMIT)) {
      String node = site.facts().at("/endpoints/0/node").asText();
      site.fleet().run("node", "drain", node, "--move", "--force");
      site.await(facts -> !facts.at("/endpoints/0/node").asText(node).equals(node));
      rows.addAll(failures("a drain", wrk.stop()));
    }
    return rows;
  }

  private static List<Row> failures(String change, Wrk.Result result) {
    return List.of(
        Row.information(BENCH, "requests during " + change, "count", result.requests()),
        Row.limited(BENCH, "failed requests during " + change, "count", result.failed(), 0));
  }

  private static List<Row> waking(BenchSite site, int rounds)
      throws IOException, InterruptedException {
    site.serve("0..1 --idle 1s", "idle");
    List<Double> owns = new ArrayList<>();
    List<Double> firsts = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      site.await("idle");
      owns.add(site.ownStartMs());
      firsts.add(site.answerMs());
    }
    double own = Samples.of(owns).median();
    double first = Samples.of(firsts).median();
    return List.of(
        Row.beside(BENCH, "first answer from zero, by the program's start", "ms", first, own),
        Row.limited(
            BENCH, "first answer from zero, beyond that start", "ms", first - own, MAX_WAKING_MS));
  }
}
