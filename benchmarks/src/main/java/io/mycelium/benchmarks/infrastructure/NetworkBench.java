package io.mycelium.benchmarks.infrastructure;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.fleet.api.Json;
import io.mycelium.testbed.FleetException;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Host;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * One TCP stream through an overlay, against the same through WireGuard that a script has set up.
 * The baseline has two hosts of its own, without firewall rules or connection tracking.
 */
@Command(
    name = "network",
    description = "Compares an overlay's throughput with plain WireGuard. Needs root and iperf3.",
    mixinStandardHelpOptions = true)
public final class NetworkBench implements Callable<Integer> {
  private static final String BENCH = "network";
  private static final double TARGET = 0.95;
  private static final String BY_HAND =
      """
      ip link add plain type wireguard 2>/dev/null || wireguard-go plain >/dev/null 2>&1
      wg set plain private-key key listen-port 51820 peer "$1" endpoint "$2:51820" allowed-ips 10.78.0.0/24
      ip address add "$3/24" dev plain
      ip link set plain mtu 1420 up
      """;

  @Mixin private final BenchOptions options = new BenchOptions();

  /** A client, and the address at which it reaches a server through a tunnel. */
  private record Tunnel(Host client, Host server, String address) {
    Tunnel serve() {
      var _ = server.start(server.command("iperf3", "--server", "--bind", address));
      Waiting.awaitTrue(
          "iperf3 at " + address,
          Waiting.LIMIT,
          () ->
              client.run("iperf3", "-c", address, "-t", "1", "--connect-timeout", "2000").code()
                  == 0);
      return this;
    }

    double megabytesPerSecond() throws IOException {
      JsonNode report = Json.MAPPER.readTree(client.done("iperf3", "-c", address, "-t", "4", "-J"));
      return report.at("/end/sum_received/bits_per_second").asDouble() / 8e6;
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run(this::measure);
  }

  private List<Row> measure(int rounds, PrintWriter progress) throws IOException {
    System.setProperty("mycelium.home", options.home().toString());
    progress.printf("starting Cassandra and 2 hosts%n").flush();
    List<Double> ours = new ArrayList<>();
    List<Double> plain = new ArrayList<>();
    try {
      HostFleet fleet =
          HostFleet.start(FleetPlan.aFleet().withNodes(2).publishing("network-services", "1h"));
      try (fleet) {
        fleet.client().done("sh", "-ec", "iperf3 --version; wg --version");
        Tunnel overlay = overlay(fleet).serve();
        Tunnel byHand = byHand(fleet).serve();
        for (int round = 1; round <= rounds; round++) {
          ours.add(overlay.megabytesPerSecond());
          plain.add(byHand.megabytesPerSecond());
          progress
              .printf(
                  "round %d of %d: %.0f and %.0f MB/s%n",
                  round, rounds, ours.getLast(), plain.getLast())
              .flush();
        }
      }
      fleet.delete();
    } catch (FleetException e) {
      throw new RunFailedException(String.valueOf(e.getMessage()), e);
    }
    double value = Samples.of(ours).median();
    double baseline = Samples.of(plain).median();
    List<Row> rows = new ArrayList<>();
    rows.add(Row.beside(BENCH, "overlay throughput", "MB/s", value, baseline));
    rows.addAll(Row.spread(BENCH, "overlay throughput", "MB/s", Samples.of(ours)));
    Row.Compared time = new Row.Compared("s", 1000 / value, 1000 / baseline);
    rows.add(Row.limitedRatio(BENCH, "time for 1 GB", time, 1 / TARGET));
    return rows;
  }

  private static Tunnel overlay(HostFleet fleet) {
    String add = "resident add overlays --component network-services --operation network.serve";
    fleet.verbs().done((add + " --on all").split(" ", -1));
    fleet.verbs().done("wait", "resident", "overlays", "--for", "state=running");
    Map<String, Object> overlay =
        Map.of("name", "bench", "subnet", "10.77.0.0/24", "allow", "tcp/5201");
    JsonNode applied = fleet.tasks().run(TaskOrder.coordination("network.apply").with(overlay));
    return new Tunnel(
        fleet.nodes().getFirst().host(),
        fleet.nodes().getLast().host(),
        applied.at("/nodes/1/address").asText());
  }

  private static Tunnel byHand(HostFleet fleet) {
    Host client = fleet.network().add("plain-1");
    Host server = fleet.network().add("plain-2");
    String makeKey = "umask 077; wg genkey >key; wg pubkey <key";
    String clientKey = client.done("sh", "-ec", makeKey).strip();
    String serverKey = server.done("sh", "-ec", makeKey).strip();
    client.done("sh", "-ec", BY_HAND, "sh", serverKey, server.address(), "10.78.0.1");
    server.done("sh", "-ec", BY_HAND, "sh", clientKey, client.address(), "10.78.0.2");
    return new Tunnel(client, server, "10.78.0.2");
  }
}
