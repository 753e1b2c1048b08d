package io.mycelium.benchmarks.throughput;

import static io.mycelium.benchmarks.throughput.ThroughputBench.BENCH;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.benchmarks.component.BenchNode;
import io.mycelium.benchmarks.fixture.BareCassandra;
import io.mycelium.benchmarks.fixture.BarePostgres;
import io.mycelium.benchmarks.fixture.HttpConnection;
import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.benchmarks.fixture.LoopbackMachines;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.fleet.api.Json;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.WardenState;
import io.mycelium.persistence.cassandra.CassandraSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine;

/**
 * The throughput of a fleet. The launcher starts it, so that its processes have the flags and the
 * start-up cache of a user's fleet.
 *
 * @param home the checkout with the component {@code empty} and the script for Cassandra
 */
public record FleetThroughput(
    Supplier<CommandLine> program,
    Path home,
    ThroughputSizes sizes,
    int rounds,
    Consumer<String> progress) {
  private static final String WAIT = "?wait=30s";
  private static final double MAX_COMMANDS_PER_TASK = 8;
  private static final int MIN_UNSAVED_EVENTS = 100;

  /** So many nodes with the embedded journal. */
  List<Row> onH2(LoopbackMachines machines, int nodes) throws IOException, InterruptedException {
    progress.accept("starting the fleet");
    return measure(machines, start(machines, "--nodes", Integer.toString(nodes)), Map::of);
  }

  /** Three nodes that all write to one Cassandra server. */
  List<Row> onCassandra(LoopbackMachines machines, Path folder)
      throws IOException, InterruptedException {
    progress.accept("starting Cassandra and the fleet");
    try (BareCassandra store =
        BareCassandra.start(home, Files.createDirectory(folder.resolve("cassandra")))) {
      String journal =
          CassandraSettings.read(store.connectionFile()).orElseThrow().address().toString();
      Path data = start(machines, "--nodes", "3", "--journal", journal);
      return measure(machines, data, () -> Map.of("Cassandra", List.of(store.pid())));
    }
  }

  /** Three nodes that all write to one PostgreSQL server. */
  List<Row> onPostgres(LoopbackMachines machines, Path folder)
      throws IOException, InterruptedException {
    progress.accept("starting PostgreSQL and the fleet");
    try (BarePostgres store =
        BarePostgres.start(home, Files.createDirectory(folder.resolve("postgres")))) {
      Path data = start(machines, "--nodes", "3", "--journal", store.address());
      return measure(machines, data, () -> Map.of("PostgreSQL", store.pids()));
    }
  }

  /**
   * By default a busy node saves its views only minutes later, so a fast store would be measured
   * without that work, and a slow one with it. With these settings, each burst pays for its own.
   */
  private Path start(LoopbackMachines machines, String... flags)
      throws IOException, InterruptedException {
    machines.configureNext(
        "mycelium.views { save-every = 2s, save-after-events = %d }"
            .formatted(Math.max(MIN_UNSAVED_EVENTS, 2 * sizes.small())));
    return machines.local(flags);
  }

  private List<Row> measure(
      LoopbackMachines machines, Path data, Supplier<Map<String, List<Long>>> others)
      throws IOException {
    BenchNode.publishEmpty(program, data, home);
    Map<String, List<Long>> own =
        Map.of("the nodes", machines.nodes(), "the warden", machines.wardens());
    Supplier<Map<String, List<Long>>> processes =
        () -> {
          Map<String, List<Long>> all = new HashMap<>(own);
          all.putAll(others.get());
          return all;
        };
    List<URI> addresses =
        WardenState.read(data).orElseThrow().nodes().stream()
            .map(node -> URI.create(node.http()))
            .toList();
    HttpLoad load = new HttpLoad(addresses, progress);
    String login =
        "Authorization: Bearer " + FleetDirectory.open(data).orElseThrow().client().token();
    HttpLoad.Call task =
        (connection, client, number) -> task(connection, login, client + "-" + number);
    var server = new ThroughputRun.Server(processes, data, load, task);
    List<Row> rows = new ArrayList<>(ThroughputRun.rows(server, sizes, rounds, progress));
    if (sizes.onlyBursts()) {
      return rows;
    }
    double commands = commands(load, login);
    rows.add(Row.information(BENCH, "persisted commands", "1/s", commands));
    for (int tasks : sizes.bursts()) {
      String metric = "time per task of %d tasks, by a command".formatted(tasks);
      double rate = ThroughputRun.rate(rows, tasks);
      rows.add(ThroughputRun.times(metric, rate, commands, MAX_COMMANDS_PER_TASK));
    }
    return rows;
  }

  /** Submits an empty task, and waits for its success. */
  static void task(HttpConnection connection, String login, String id) {
    task(connection, login, id, Map.of());
  }

  /** The same with further fields of the request. */
  public static void task(
      HttpConnection connection, String login, String id, Map<String, String> more) {
    long begun = System.nanoTime();
    Map<String, String> task = new HashMap<>(more);
    task.putAll(
        Map.of("id", id, "component", EmptyBundle.COMPONENT, "operation", EmptyBundle.OPERATION));
    byte[] answer = connection.request("/v1/tasks" + WAIT, Json.write(task), login);
    for (String state = state(answer); !state.equals("succeeded"); state = state(answer)) {
      if (Set.of("failed", "cancelled").contains(state)
          || System.nanoTime() - begun > HttpConnection.LIMIT.toNanos()) {
        throw new RunFailedException("a task did not succeed: " + new String(answer, UTF_8));
      }
      answer = connection.request("/v1/tasks/" + id + WAIT, "", login);
    }
  }

  private static String state(byte[] details) {
    return Json.readObject(details, "the answer").at("/facts/state").asText();
  }

  /** Commands a second that store one event each: every client changes a policy of its own. */
  private double commands(HttpLoad load, String login) {
    HttpLoad.Call command =
        (connection, client, number) -> {
          String policy = Json.write(Map.of("policy", number % 2 == 0 ? "patch" : "minor"));
          var _ = connection.request("/v1/components/" + client + "/policy", policy, login);
        };
    var _ = load.count("warm-up of commands", command, sizes.small());
    return load.count("commands", command, sizes.small()).rate();
  }
}
