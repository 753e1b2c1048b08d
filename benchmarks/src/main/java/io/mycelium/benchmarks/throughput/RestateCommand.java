package io.mycelium.benchmarks.throughput;

import static io.mycelium.benchmarks.throughput.ThroughputBench.BENCH;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.benchmarks.fixture.HttpConnection;
import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Rows;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The process inside the network namespace that starts and measures Restate; prints the rows. */
@Command(name = RestateCommand.NAME, hidden = true)
public final class RestateCommand implements Callable<Integer> {
  static final String NAME = "bench-restate";

  // The ports are Restate's defaults; nothing else listens in the namespace.
  private static final URI INGRESS = URI.create("http://127.0.0.1:8080");
  private static final URI ADMIN = URI.create("http://127.0.0.1:9070");
  private static final String DEPLOYMENT = "{\"uri\": \"http://127.0.0.1:9080\"}";
  private static final String HANDLER = "/empty/nothing";
  private static final String SERVICE =
      """
      const restate = require("@restatedev/restate-sdk");
      const handlers = { nothing: async () => "done" };
      restate.serve({ services: [restate.service({ name: "empty", handlers })], port: 9080 });
      """;

  private static final Duration START_LIMIT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(20);

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final ThroughputSizes sizes = new ThroughputSizes();

  @Parameters(index = "0", paramLabel = "DIR", description = "The folder with node_modules.")
  private Path installed = Path.of("");

  @Parameters(index = "1", paramLabel = "WORK", description = "The folder for Restate's data.")
  private Path work = Path.of("");

  @Parameters(index = "2", paramLabel = "ROUNDS", description = "How often to measure.")
  private int rounds;

  private final List<Process> processes = new CopyOnWriteArrayList<>();

  /** For the command line. */
  public RestateCommand() {}

  @Override
  public Integer call() throws IOException {
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(this::kill));
    try {
      requireLoopbackAlone();
      spec.commandLine().getOut().println(Rows.json(measure(new RestateInstallation(installed))));
      return 0;
    } catch (RunFailedException e) {
      say(String.valueOf(e.getMessage()));
      return 1;
    } finally {
      kill();
    }
  }

  private static void requireLoopbackAlone() throws IOException {
    for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
      if (!each.isLoopback()) {
        throw new RunFailedException(
            "Restate must not see the network interface %s; run 'bench throughput --part restate'"
                .formatted(each.getName()));
      }
    }
  }

  private List<Row> measure(RestateInstallation restate) throws IOException {
    long begun = System.nanoTime();
    long server =
        start(
            List.of(
                restate.server().toString(),
                "--no-logo",
                "--listen-mode=tcp",
                "--bind-ip=127.0.0.1"),
            Map.of(
                "RESTATE_DISABLE_TELEMETRY",
                "true",
                "RESTATE_LOG_DISABLE_ANSI_CODES",
                "true",
                "RESTATE_LOG_FILTER",
                "warn"));
    long service =
        start(
            List.of("node", "--eval", SERVICE),
            Map.of("NODE_PATH", restate.modules().toString(), "RESTATE_LOGGING", "WARN"));
    var _ = await(ADMIN, "/health", "");
    List<Row> rows = new ArrayList<>();
    rows.add(Row.information(BENCH, "start of the server", "s", (System.nanoTime() - begun) / 1e9));
    say(
        "version "
            + Json.readObject(await(ADMIN, "/version", ""), "the answer").path("version").asText());
    var _ = await(ADMIN, "/deployments", DEPLOYMENT);
    var _ = await(INGRESS, HANDLER, "{}");
    var measured =
        new ThroughputRun.Server(
            () -> Map.of("the server", List.of(server), "the service", List.of(service)),
            work,
            new HttpLoad(List.of(INGRESS), this::say),
            RestateCommand::task);
    rows.addAll(ThroughputRun.rows(measured, sizes, rounds, this::say));
    return rows;
  }

  /** With the key, Restate keeps the result and runs a repeated request once, like a task's id. */
  private static void task(HttpConnection connection, String client, int number) {
    byte[] body = connection.request(HANDLER, "{}", "Idempotency-Key: " + client + "-" + number);
    String answer = new String(body, UTF_8);
    if (!answer.equals("\"done\"")) {
      throw new RunFailedException("expected the result \"done\", got " + answer);
    }
  }

  /** Starts a program without the user's environment, which could configure Restate. */
  private long start(List<String> command, Map<String, String> environment) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(work.toFile());
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().putAll(environment);
    builder
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    processes.add(builder.start());
    return processes.getLast().pid();
  }

  private Path log() {
    return work.resolve("log");
  }

  private byte[] await(URI server, String path, String body) throws IOException {
    long begun = System.nanoTime();
    while (true) {
      try (HttpConnection connection = new HttpConnection(server)) {
        return connection.request(path, body);
      } catch (RunFailedException e) {
        if (!processes.stream().allMatch(Process::isAlive)
            || System.nanoTime() - begun > START_LIMIT.toNanos()) {
          throw new RunFailedException(
              "Restate did not start: %s%n%s".formatted(e.getMessage(), Files.readString(log())),
              e);
        }
        HttpLoad.pause(POLL);
      }
    }
  }

  private void kill() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  private void say(String line) {
    spec.commandLine().getErr().println(line);
    spec.commandLine().getErr().flush();
  }
}
