package io.mycelium.testbed.worker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.Fault;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Host;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostFleetExtension;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.Wardens;
import io.mycelium.testbed.support.Ticks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A worker behind a NAT, with loss and delay, in a fleet of three members on Cassandra. */
@Tag("worker-hosts")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class WorkerHostsEndToEnd {
  private static final Duration LONG = Duration.ofMinutes(20);
  private static final Pattern CONNECTED = Pattern.compile("connected to (\\S+) at");

  /** Gives the host a private network, whose only way out is the host's masquerading. */
  private static final String NAT =
      """
      touch private
      unshare --net=private ip link set lo up
      ip link add lan type veth peer name inner netns "$PWD/private"
      ip address add 192.168.77.1/24 dev lan
      ip link set lan up
      nsenter --net=private sh -ec 'ip address add 192.168.77.2/24 dev inner
        ip link set inner up; ip route add default via 192.168.77.1'
      echo 1 >/proc/sys/net/ipv4/ip_forward
      nft 'add table ip nat
        add chain ip nat out { type nat hook postrouting priority 100; }
        add rule ip nat out oifname eth0 masquerade random'
      """;

  @RegisterExtension
  static final HostFleetExtension FLEET =
      HostFleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(3)
              .withSetting("mycelium.promotion.restart-grace", "15s")
              .publishing("network-services", "1h"));

  /** Above 1 if a drained member has refused the task first. */
  private static long attempt;

  private final HostFleet fleet = FLEET.fleet();
  private final Tasks tasks = fleet.tasks();
  private final Ticks ticks = new Ticks(fleet.work().resolve("ticks"));

  @BeforeAll
  static void joinAndStartATask() {
    HostFleet fleet = FLEET.fleet();
    Ticks ticks = Ticks.publish(fleet);
    Host nat = fleet.network().add("nat");
    nat.done("sh", "-ec", NAT);
    join(fleet, nat, "nsenter", "--net=private");
    String worker = Wardens.firstNode(nat.file(HostInternals.DATA)).id();
    fleet.nodes().forEach(node -> fleet.verbs().done("node", "drain", node.name()));
    try (Fault _ = nat.delay(Duration.ofMillis(50));
        Fault _ = nat.losePackets(5)) {
      JsonNode task =
          fleet.tasks().awaitProgress(fleet.tasks().submit(ticks.withProgram("lasting", LONG)));
      assertThat(task.path("node").asText()).isEqualTo(worker);
      attempt = task.path("attempt").asLong();
    }
    fleet.nodes().forEach(node -> fleet.verbs().done("node", "resume", node.name()));
  }

  private static void join(HostFleet fleet, Host host, String... wrapper) {
    HostNode founder = fleet.nodes().getFirst();
    String token =
        founder
            .verbs()
            .done("join-token", "create", "--promotable")
            .lines()
            .filter(line -> line.matches("\\S+"))
            .findFirst()
            .orElseThrow();
    List<String> command =
        new ArrayList<>(List.of("env", "MYCELIUM_SKIP_BUILD=1", "MYCELIUM_JOIN_TOKEN=" + token));
    command.addAll(List.of(wrapper));
    command.addAll(
        List.of(
            Internals.launcher(fleet.verbs()).toString(),
            "join",
            HostInternals.url(founder.host()),
            "--detach"));
    host.done(command.toArray(String[]::new));
  }

  private Host nat() {
    return fleet.network().hosts().stream()
        .filter(host -> host.name().equals("nat"))
        .findFirst()
        .orElseThrow();
  }

  private Wardens.Node worker() {
    return Wardens.firstNode(nat().file(HostInternals.DATA));
  }

  /** The names of the worker's gateways so far. */
  private List<String> gateways() {
    return CONNECTED.matcher(log()).results().map(found -> found.group(1)).toList();
  }

  private String log() {
    try {
      return Files.readString(
          nat().file(HostInternals.DATA + "/nodes/" + worker().name() + "/node.log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void runOnTheWorker() {
    tasks.run(
        ticks.idle("short-" + UUID.randomUUID(), Duration.ZERO).withOption("node", worker().id()));
  }

  @Test
  @Order(1)
  void worker_whoseConnectionsAreDropped_dialsAgain_andKeepsItsTask() {
    int sessions = gateways().size();
    HostNode gateway = gateway();

    try (Fault _ = fleet.network().partition(List.of(nat()), List.of(gateway.host()))) {
      Waiting.awaitTrue("another session", Waiting.LIMIT, () -> gateways().size() > sessions);
      runOnTheWorker();
    }

    assertThat(gateway()).isNotEqualTo(gateway);
    assertThat(ticks.of("lasting")).containsOnlyKeys(attempt);
  }

  private HostNode gateway() {
    String name = gateways().getLast();
    return fleet.nodes().stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  @Test
  @Order(2)
  void worker_whoseMemberLosesPower_keepsItsTask() {
    long pid = worker().pid();
    HostNode gateway = gateway();

    try (Fault _ = nat().delay(Duration.ofMillis(50));
        Fault _ = nat().losePackets(5);
        Fault _ = gateway.host().powerOff()) {
      Waiting.awaitTrue(
          "the loss of the member",
          Waiting.LIMIT,
          () ->
              fleet
                  .anyReady()
                  .api()
                  .get("/v1/nodes/" + gateway.id())
                  .body()
                  .at("/facts/state")
                  .asText()
                  .equals("lost"));
      runOnTheWorker();
      Waiting.awaitTrue(
          "a promotion that the NAT prevents",
          Waiting.LIMIT,
          () -> log().contains("it stays a worker"));
      Waiting.awaitTrue(
          "the problem of that promotion",
          Waiting.LIMIT,
          () ->
              fleet
                  .anyReady()
                  .api()
                  .get("/v1/problems")
                  .body()
                  .toString()
                  .contains("promotion-failed"));
      assertThat(tasks.awaitProgress("lasting").path("attempt").asLong()).isEqualTo(attempt);
    }

    assertThat(worker().pid()).isEqualTo(pid);
    assertThat(ticks.of("lasting.program")).containsOnlyKeys(attempt);
  }

  @Test
  @Order(3)
  void attempt_onAWorkerThatIsCutOff_stopsBeforeTheNextStarts_andTheWorkerReturns() {
    String id = worker().id();

    try (Fault _ = nat().isolate()) {
      Waiting.awaitTrue(
          "the next attempt",
          Waiting.LIMIT,
          () -> ticks.of("lasting.program").containsKey(attempt + 1));
    }

    assertThat(ticks.overlaps(_ -> false)).isEmpty();
    Waiting.awaitTrue(
        "the worker",
        Waiting.LIMIT,
        () -> worker().isReady() && fleet.up(fleet.anyReady()).contains(id));
    runOnTheWorker();
    tasks.cancel("lasting");
  }

  @Test
  @Order(4)
  void promotableWorker_takesThePlaceOfALostSclerotium() {
    Host spare = fleet.network().add("spare");
    join(fleet, spare);
    String id = Wardens.firstNode(spare.file(HostInternals.DATA)).id();
    HostNode founder = fleet.nodes().getFirst();
    assertThat(spare.file(HostInternals.DATA + "/journal/journal.connection")).doesNotExist();

    try (Fault _ = fleet.nodes().getLast().host().powerOff()) {
      Waiting.awaitTrue(
          "the promotion",
          Waiting.LIMIT.multipliedBy(2),
          () ->
              founder
                  .api()
                  .get("/v1/nodes/" + id)
                  .body()
                  .at("/facts/kind")
                  .asText()
                  .equals("dynamic-sclerotium"));
      tasks.run(ticks.idle("promoted", Duration.ZERO).withOption("node", id));
    }

    assertThat(founder.api().get("/v1/nodes/" + id).body().at("/facts").has("worker")).isFalse();
    assertThat(founder.verbs().done("events", "--id", "Fleet|", "-o", "json"))
        .containsPattern("promotion-preloaded.*network-services@");
    assertThat(founder.verbs().done("join-token", "list")).doesNotContain("core:promotion");
  }
}
