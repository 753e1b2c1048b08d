package io.mycelium.benchmarks.consensus;

import static io.mycelium.benchmarks.consensus.ConsensusBench.BENCH;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.benchmarks.measure.Contest;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Values ordered by a BFT group of four, against writes of the Raft group on the same nodes. */
final class BftRows {
  private static final String COMPONENT = "advanced-consensus";
  private static final String BFT = "bft.submit";
  private static final String RAFT = "raft.put";
  private static final String ALONE = " alone";
  private static final int CLIENTS = 64;
  private static final Duration FORMING_LIMIT = Duration.ofMinutes(3);

  private BftRows() {}

  static List<Row> measure(ConsensusBench.Run run) throws IOException {
    run.progress().printf("bft: starting four sclerotia%n").flush();
    Contest contest = new Contest();
    try (TemporaryFleet fleet =
        new TemporaryFleet(run.program(), 4, "mycelium.promotion.sclerotia = 5\n")) {
      publish(fleet, run.home());
      awaitMembers(fleet, "bft.status", 4);
      awaitMembers(fleet, "raft.status", 4);
      for (String operation : List.of(BFT, RAFT)) {
        contest.add(operation, () -> load(fleet, operation, CLIENTS).path("rate").asDouble());
        contest.add(operation + ALONE, () -> load(fleet, operation, 1).path("medianMs").asDouble());
      }
      contest.warmUp();
      for (int round = 1; round <= run.rounds(); round++) {
        run.progress().printf("bft: round %d of %d%n", round, run.rounds()).flush();
        contest.round();
      }
    }
    double bft = contest.of(BFT).median();
    double raft = contest.of(RAFT).median();
    String rate = "BFT commits of 4 members, %d clients".formatted(CLIENTS);
    List<Row> rows = new ArrayList<>();
    rows.add(Row.beside(BENCH, rate + ", beside Raft", "1/s", bft, raft));
    rows.addAll(Row.spread(BENCH, rate, "1/s", contest.of(BFT)));
    rows.add(
        Row.limitedRatio(
            BENCH,
            "time per BFT commit, against Raft",
            new Row.Compared("ms", 1e3 / bft, 1e3 / raft),
            1));
    rows.add(
        Row.beside(
            BENCH,
            "BFT latency of 1 client, beside Raft",
            "ms",
            contest.of(BFT + ALONE).median(),
            contest.of(RAFT + ALONE).median()));
    return rows;
  }

  /** Waits until the group that the operation reports on has formed. */
  static void awaitMembers(TemporaryFleet fleet, String status, int count) {
    try {
      Awaitility.await()
          .atMost(FORMING_LIMIT)
          .pollInSameThread()
          .pollInterval(Duration.ofSeconds(1))
          .ignoreException(RunFailedException.class)
          .until(
              () -> result(fleet.output("run", COMPONENT, status)).path("members").size() == count);
    } catch (ConditionTimeoutException e) {
      throw new RunFailedException("%s did not show %d members".formatted(status, count), e);
    }
  }

  private static JsonNode load(TemporaryFleet fleet, String operation, int clients)
      throws IOException {
    Map<String, String> input =
        operation.equals(BFT)
            ? Map.of("value", ConsensusLoad.VALUE)
            : Map.of("key", "load", "value", ConsensusLoad.VALUE);
    return result(
        fleet.output(
            "run",
            COMPONENT,
            ConsensusLoad.LOAD,
            "operation=" + operation,
            "clients=" + clients,
            "input:=" + Json.MAPPER.writeValueAsString(input),
            "--on",
            TemporaryFleet.NODE));
  }

  private static JsonNode result(String output) throws IOException {
    return Json.MAPPER.readTree(output);
  }

  /** Publishes the built component with {@link ConsensusLoad} as its main class. */
  private static void publish(TemporaryFleet fleet, Path home) throws IOException {
    Path built = home.resolve("components").resolve(COMPONENT).resolve("target/bundle");
    Path prepared = fleet.file("prepared");
    try (Stream<Path> files = Files.walk(built)) {
      for (Path file : files.toList()) {
        Files.copy(file, prepared.resolve(built.relativize(file).toString()));
      }
    }
    try (JarOutputStream jar =
        new JarOutputStream(Files.newOutputStream(prepared.resolve("content/lib/load.jar")))) {
      for (Class<?> type : ConsensusLoad.class.getNestMembers()) {
        String entry = type.getName().replace('.', '/') + ".class";
        try (InputStream in = Objects.requireNonNull(type.getResourceAsStream("/" + entry))) {
          jar.putNextEntry(new JarEntry(entry));
          in.transferTo(jar);
        }
      }
    }
    Path declaration = prepared.resolve("declaration.json");
    ObjectNode declared = (ObjectNode) Json.MAPPER.readTree(declaration.toFile());
    declared.put("mainClass", ConsensusLoad.class.getName());
    declared.withObjectProperty("operations").put(ConsensusLoad.LOAD, "Repeats an operation.");
    Json.MAPPER.writeValue(declaration.toFile(), declared);
    String key = fleet.file("publisher.key").toString();
    String bundle = fleet.file("load.bundle").toString();
    fleet.run("keys", "generate", fleet.file("publisher").toString());
    fleet.run("bundle", "create", prepared.toString(), "--key", key, "-o", bundle);
    fleet.run("release", "delegate", COMPONENT, fleet.file("publisher.pub").toString());
    fleet.run("release", "publish", bundle, "--key", key);
  }
}
