package io.mycelium.testbed.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fault;
import io.mycelium.testbed.Host;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Bundled;
import io.mycelium.testbed.support.ClusterPage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** The fleet of {@code docs/operating/cluster.md}, which the first test builds, loses power. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class ThreeHosts {
  private static final String SERVICES = "network-services";
  private static final String MOVING = "moving";
  private static final String NEWER = Bundled.newer(SERVICES, 1);
  static final TaskOrder SAMPLE = TaskOrder.running(SERVICES, "monitor.sample");

  final HostFleet fleet;
  final Tasks tasks;

  ThreeHosts(HostFleet bare) {
    this.fleet = bare;
    this.tasks = bare.tasks();
  }

  @Test
  @Order(1)
  void page_fromBareMachines_leadsToARunningTask() throws IOException {
    ClusterPage page = new ClusterPage(fleet);
    page.run();
    Stream.of("host-1", "host-2", "host-3")
        .map(page::host)
        .forEach(host -> HostInternals.adopt(fleet, host));
    Files.copy(fleet.client().file("publisher.key"), fleet.work().resolve("publisher.key"));

    assertThat(fleet.client().file(".mycelium")).doesNotExist();
    assertThat(fleet.described(fleet.nodes().getLast()))
        .extracting(node -> node.path("state").asText() + " " + node.path("kind").asText())
        .hasSize(3)
        .containsOnly("up dedicated-sclerotium");
  }

  @Test
  @Order(2)
  void chunks_travelBetweenHosts_overTls() throws IOException {
    try (EventLog log = fleet.openLog()) {
      // The client may have published through any host, which then has the bundle on its own disk.
      assertThat(fleet.nodes().stream().map(node -> sourcesOf(node, log)).toList())
          .allMatch(sources -> !sources.isEmpty())
          .filteredOn(sources -> sources.stream().allMatch(source -> source.startsWith("peer:")))
          .hasSizeGreaterThanOrEqualTo(2);
    }
    for (HostNode node : fleet.nodes()) {
      assertThat(dataPlaneCertificate(node.host()).getSubjectX500Principal().getName())
          .contains(node.id());
    }
  }

  /** Runs a task on the node, and returns the sources that sent it chunks. */
  private List<String> sourcesOf(HostNode node, EventLog log) {
    tasks.run(SAMPLE.withId("chunks-" + node.name()).on(node));
    return TestJson.items(log.evidence(node, SERVICES, Bundled.version(SERVICES)).path("sources"))
        .stream()
        .filter(source -> source.path("transferredBytes").asLong() > 0)
        .map(source -> source.path("source").asText())
        .toList();
  }

  /** The handshake verifies the certificate against the fleet's authority. */
  private X509Certificate dataPlaneCertificate(Host host) throws IOException {
    try (Socket plain = fleet.client().socket()) {
      plain.connect(new InetSocketAddress(host.address(), HostNode.DATA_PORT));
      plain.setSoTimeout((int) Waiting.LIMIT.toMillis());
      SSLSocket tls =
          (SSLSocket)
              HostInternals.trusting(HostInternals.authority(fleet))
                  .getSocketFactory()
                  .createSocket(plain, host.name(), HostNode.DATA_PORT, false);
      tls.startHandshake();
      return (X509Certificate) tls.getSession().getPeerCertificates()[0];
    }
  }

  @Test
  @Order(3)
  void fleet_whenTheFounderAndThenAllLosePower_goesOnAndFormsAgain() {
    HostNode founder = fleet.nodes().getFirst();
    long attempt = startOn(founder).path("attempt").asLong();

    var _ = founder.host().powerOff();

    JsonNode done = tasks.awaitSuccess(MOVING);
    assertThat(done.path("node").asText()).isNotEqualTo(founder.id());
    publishAndCreateTokensWithout(founder);
    powerOffAllAndStartInReverse();

    // The release and the token were made while the founder was off.
    tasks.run(SAMPLE.withId("afterwards").withVersions(NEWER).on(founder));
    assertThat(founder.api().get("/v1/tokens").body().toString()).contains("bob");
    try (EventLog log = fleet.openLog()) {
      assertThat(done.path("attempt").asLong())
          .as(log.ofTask(MOVING).toString())
          .isEqualTo(attempt + 1);
    }
  }

  /** Starts a task of five seconds that may move, while only this node takes tasks. */
  private JsonNode startOn(HostNode node) {
    orderOthers(node, "drain");
    tasks.submit(watch(50).withId(MOVING));
    JsonNode running = tasks.awaitProgress(MOVING);
    assertThat(running.path("node").asText()).isEqualTo(node.id());
    orderOthers(node, "resume");
    return running;
  }

  private static TaskOrder watch(int samples) {
    return TaskOrder.coordination("monitor.watch")
        .with(Map.of("intervalMs", 100, "samples", samples));
  }

  private void orderOthers(HostNode node, String verb) {
    for (HostNode other : fleet.others(node)) {
      NodeApi.Reply reply = node.api().post("/v1/nodes/%s/%s".formatted(other.id(), verb));
      assertThat(reply.isDone()).as(reply.toString()).isTrue();
    }
  }

  private void publishAndCreateTokensWithout(HostNode founder) {
    fleet.publisher().release(fleet.publisher().signChanged(SERVICES, NEWER, "10m"));
    for (HostNode node : fleet.others(founder)) {
      tasks.run(SAMPLE.withId("new-" + node.name()).withVersions(NEWER).on(node));
    }
    String token = fleet.verbs().done("token", "create", "bob", "--role", "viewer").strip();
    assertThat(fleet.verbs().withToken(token).done("get", "tasks")).contains(MOVING);
    assertThat(fleet.verbs().done("join-token", "create")).isNotBlank();
  }

  /** The third host starts before the store, and the founder only after a task has succeeded. */
  private void powerOffAllAndStartInReverse() {
    HostNode second = fleet.nodes().get(1);
    HostNode third = fleet.nodes().get(2);
    String acknowledged = tasks.submit(watch(20));
    Fault storeOff = fleet.store().powerOff();
    Fault secondOff = second.host().powerOff();
    Fault thirdOff = third.host().powerOff();

    thirdOff.undo();
    storeOff.undo();
    secondOff.undo();
    third.awaitReady();
    second.awaitReady();
    tasks.awaitSuccess(acknowledged);
    fleet.heal();
  }
}
