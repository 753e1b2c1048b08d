package io.mycelium.testbed.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Host;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostFleetExtension;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Tutorial;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** WireGuard overlays between hosts in network namespaces. */
@Tag("network")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OverlaysEndToEnd {
  private static final String SERVICES = "network-services";
  private static final int ALLOWED = 8081;
  private static final int DENIED = 8082;
  private static final String FOREIGN =
      """
      ip link add my-own type bridge
      nft add table inet mycelium-own
      """;

  @RegisterExtension
  static final HostFleetExtension FLEET =
      HostFleetExtension.of(FleetPlan.aFleet().withNodes(2).publishing(SERVICES, "10m"));

  private final HostFleet fleet = FLEET.fleet();
  private final Host one = fleet.nodes().get(0).host();
  private final Host two = fleet.nodes().get(1).host();

  @Test
  @Order(1)
  void page_doesWhatItSays_andOnlyAllowedPortsAreOpen() throws IOException {
    shell(one, FOREIGN);
    listen(one);
    listen(two);
    assertThat(refused("network.plan", "name=apps", "subnet=10.77.0.0/24"))
        .contains("no node runs network.serve");
    String output = "";
    for (var block :
        Tutorial.read(Internals.home().resolve("components/network-services/overlays.md"))
            .blocks()) {
      if (block.language().equals("text")) {
        assertThat(Tutorial.missing(block.text(), output)).as(output).isEmpty();
      } else {
        ProcessBuilder bash = fleet.client().command("bash", "-euc", block.text());
        bash.environment().put("MYCELIUM_SKIP_BUILD", "1");
        bash.environment().merge("PATH", Internals.home() + ":", (path, first) -> first + path);
        Verbs.Ended ended = TestPrograms.run(bash);
        output = ended.output();
        System.out.println(block.text() + output);
        assertThat(ended.code() != 0).as(output).isEqualTo(block.argument().equals("fails"));
      }
    }

    awaitTraffic(one, two);
    awaitTraffic(two, one);
    assertThat(connects(one, two.address(), DENIED)).as("outside of the overlay").isTrue();
    assertThat(connects(one, address(two), DENIED)).isFalse();
  }

  @Test
  @Order(2)
  void declarations_thatCollide_areRefusedAndChangeNothing() throws IOException {
    assertThat(refused("network.apply", "name=lan", "subnet=10.0.0.128/25"))
        .contains("overlaps the route 10.0.0.0/24 eth0");
    assertThat(refused("network.apply", "name=own", "subnet=10.79.0.0/24"))
        .contains("10.0.0.1: the interface my-own exists");
    try (DatagramSocket _ = two.datagrams(4000)) {
      assertThat(refused("network.apply", "name=apps", "port=4000"))
          .contains("10.0.0.2: UDP port 4000 is in use");
    }
    assertThat(refused("network.apply", "name=apps", "allow=all", "expected=1"))
        .contains("plan again");

    assertThat(run("network.list", Map.of()).path("overlays")).hasSize(1);
    awaitTraffic(one, two);
  }

  @Test
  @Order(3)
  void drift_ofRulesPeersRouteAndInterface_isRepaired() {
    String table = "inet mycelium-%s-apps".formatted(fleet.nodes().get(1).id().substring(0, 12));
    String address = address(two);
    shell(one, "ip link delete my-apps");
    shell(
        two,
        """
        nft flush table %s
        wg set my-apps peer "$(wg show my-apps peers)" remove
        ip route delete 10.77.0.0/24
        """
            .formatted(table));

    awaitTraffic(one, two);
    assertThat(connects(one, address, DENIED)).isFalse();
    assertThat(address(two)).isEqualTo(address);
  }

  @Test
  @Order(4)
  void rotation_replacesAllKeys_andNoPrivateKeyIsInTheLog() throws IOException {
    List<String> before = run("network.status", Map.of("name", "apps")).findValuesAsText("key");
    String secret = one.done("wg", "show", "my-apps", "private-key").strip();

    assertThat(run("network.rotate", Map.of("name", "apps")).findValuesAsText("key"))
        .hasSize(2)
        .doesNotContainAnyElementsOf(before)
        .contains(one.done("wg", "show", "my-apps", "public-key").strip());
    awaitTraffic(one, two);
    HostInternals.saveLogs(one);
    HostInternals.saveLogs(two);
    assertThat(Internals.wholeLog(fleet.work()))
        .contains("Started up successfully")
        .doesNotContain(secret.substring(4, 36));
  }

  @Test
  @Order(5)
  void subnet_thatHidesTheStore_isReverted_andNoNodeRestarts() {
    // Behind a default route, no check of the routes can tell that the subnet is in use.
    for (Host host : List.of(one, two)) {
      shell(host, "ip route add default via 10.0.0.254 dev eth0 onlink; ip route del 10.0.0.0/24");
    }
    List<String> incarnations = incarnations();

    assertThat(refused("network.apply", "name=wrong", "subnet=" + fleet.store().address() + "/30"))
        .contains("a node has reverted 'wrong'", "no longer reached the event log");

    run("network.remove", Map.of("name", "wrong"));
    assertThat(one.done("ip", "link") + two.done("ip", "link")).doesNotContain("my-wrong");
    assertThat(incarnations()).isEqualTo(incarnations);
    awaitTraffic(one, two);
  }

  @Test
  @Order(6)
  void node_thatJoins_isAdded() {
    Host three = fleet.addNode().host();
    listen(three);

    awaitTraffic(one, three);
    awaitTraffic(three, two);
    assertThat(address(three)).isEqualTo("10.77.0.3");
    assertThat(connects(one, address(three), DENIED)).isFalse();
  }

  @Test
  @Order(7)
  void remove_leavesOnlyWhatOthersCreated() {
    run("network.remove", Map.of("name", "apps"));

    assertThat(one.done("ip", "link")).contains("my-own").doesNotContain("my-apps");
    assertThat(one.done("nft", "list", "tables").strip()).isEqualTo("table inet mycelium-own");
    assertThat(two.done("nft", "list", "tables")).isBlank();
    Waiting.awaitTrue(
        "the end of wireguard-go",
        Waiting.LIMIT,
        () ->
            one.processes().stream()
                .noneMatch(each -> each.info().command().orElse("").contains("wireguard")));
  }

  private List<String> incarnations() {
    return fleet.described(fleet.nodes().getFirst()).stream()
        .map(node -> node.path("node").asText() + " " + node.required("incarnation"))
        .toList();
  }

  private JsonNode run(String operation, Map<String, Object> input) {
    return fleet.tasks().run(TaskOrder.coordination(operation).with(input));
  }

  private String refused(String... words) {
    return fleet
        .verbs()
        .refused(
            Stream.concat(Stream.of("run", SERVICES), Stream.of(words)).toArray(String[]::new));
  }

  private static void shell(Host host, String script) {
    host.done("sh", "-ec", script);
  }

  /** Starts a server on each of the two ports, at all addresses of the host. */
  private static void listen(Host host) {
    for (int port : List.of(ALLOWED, DENIED)) {
      var _ = host.start(host.command("iperf3", "--server", "--port", Integer.toString(port)));
      Waiting.awaitTrue("the server", Waiting.LIMIT, () -> connects(host, "127.0.0.1", port));
    }
  }

  /** The host's address in the overlay; empty while it has none. */
  private static String address(Host host) {
    Matcher found =
        Pattern.compile("inet (10\\.77\\.[\\d.]+)/").matcher(host.done("ip", "address"));
    return found.find() ? found.group(1) : "";
  }

  private static void awaitTraffic(Host from, Host to) {
    Waiting.awaitTrue(
        "a transfer from %s to %s".formatted(from, to),
        Waiting.LIMIT,
        () -> {
          String address = address(to);
          String iperf = "timeout 10 iperf3 -c %s -p %s -n 1M".formatted(address, ALLOWED);
          return !address.isEmpty() && from.run(iperf.split(" ", -1)).code() == 0;
        });
  }

  private static boolean connects(Host from, String address, int port) {
    try (Socket socket = from.socket()) {
      socket.connect(new InetSocketAddress(address, port), 2000);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
