package io.mycelium.benchmarks.release;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.benchmarks.gossip.SporeFigures;
import io.mycelium.benchmarks.gossip.SporeScenario;
import io.mycelium.benchmarks.gossip.SporeSimulation;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cluster.ClusterProfile;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** How fast gossip spreads, and its traffic (gate B12), in virtual time. */
final class SporeRows {
  private static final String BENCH = "swarm-simulation";
  private static final int COLONY = 100;
  private static final int FEDERATED = 1_000;
  private static final double MAX_SECONDS = 3;
  private static final double MAX_IDLE_BYTES = 2_000;

  private SporeRows() {}

  /** The cards of a colony, and the heads of the release log that many colonies would exchange. */
  static List<Row> measure(int rounds, long seed) {
    return Stream.of(
            rows("cards", COLONY, SporeSimulation::cards, rounds, seed),
            rows("heads", FEDERATED, SporeSimulation::heads, rounds, seed))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Row> rows(
      String what,
      int nodes,
      Function<SporeScenario, SporeFigures> simulation,
      int rounds,
      long seed) {
    List<SporeFigures> figures =
        IntStream.range(0, rounds)
            .mapToObj(round -> simulation.apply(scenario(nodes, true, seed + round)))
            .toList();
    String title = "B12 %s, %d nodes: ".formatted(what, nodes);
    String slowest = title + "news at 99 %, the slowest";
    return List.of(
        Row.limited(
            BENCH,
            slowest,
            "s",
            Samples.of(figures.stream().mapToDouble(SporeRows::seconds)).most(),
            MAX_SECONDS),
        Row.information(
            BENCH,
            slowest + " by gossip alone",
            "s",
            seconds(simulation.apply(scenario(nodes, false, seed)))),
        Row.limited(
            BENCH,
            title + "an idle node sends, most",
            "B/s",
            Samples.of(figures.stream().mapToDouble(SporeFigures::idleBytesPerSecond)).most(),
            MAX_IDLE_BYTES));
  }

  private static double seconds(SporeFigures figures) {
    return figures.slowest().toMillis() / 1e3;
  }

  /** A scenario with the settings of machines in one network. */
  private static SporeScenario scenario(int nodes, boolean pushed, long seed) {
    Config replicator =
        ClusterProfile.LAN
            .member("127.0.0.1", 0, "simulated")
            .withFallback(ConfigFactory.defaultReference())
            .resolve()
            .getConfig("pekko.cluster.distributed-data");
    return new SporeScenario(
        nodes,
        replicator.getDuration("gossip-interval"),
        replicator.getDuration("notify-subscribers-interval"),
        pushed,
        seed);
  }
}
