package io.mycelium.testbed.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.SparePorts;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs {@code docs/operating/services.md} on two nodes, with faults before its last block. */
@Tag("services")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ServiceAddressEndToEnd {
  private static final String WEB = Integer.toString(SparePorts.next());
  private static final String DOCS = Integer.toString(SparePorts.next());

  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(2));

  private final Fleet fleet = FLEET.fleet();
  private final Path work = fleet.work();
  private final Shell shell = new Shell(work, work.resolve("programs"), work);

  @Test
  @Order(1)
  void guide_doesWhatItSays() throws Exception {
    Shell.program(
        Files.createDirectories(work.resolve("programs")).resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA=%s exec %s \"$@\""
            .formatted(fleet.directory(), Internals.launcher(fleet.verbs())));
    Files.createDirectories(work.resolve("site"));
    String url = done("mycelium status | grep -o 'http://[0-9.:]*' | tail -1").strip();
    String output = "";
    for (Tutorial.Block block : guide().subList(0, guide().size() - 1)) {
      String text =
          block
              .text()
              .replaceAll("\\b8080\\b", WEB)
              .replaceAll("\\b8081\\b", DOCS)
              .replace("NODE_URL", url)
              .replace("15s", "1s");
      if (block.isFile()) {
        Files.writeString(work.resolve(block.argument()), text);
      } else if (block.language().equals("text")) {
        assertThat(Tutorial.missing(text, output)).as("%s", output).isEmpty();
      } else {
        output = done(text);
      }
    }
  }

  @Test
  @Order(2)
  void prometheus_discoversAndScrapesEachReplica() throws Exception {
    String address = "127.0.0.1:" + SparePorts.next();
    Process prometheus =
        new ProcessBuilder(
                Shell.onPath("prometheus").toString(),
                "--config.file=prometheus.yaml",
                "--storage.tsdb.path=tsdb",
                "--web.listen-address=" + address)
            .directory(work.toFile())
            .redirectErrorStream(true)
            .redirectOutput(work.resolve("prometheus.log").toFile())
            .start();
    try {
      NodeApi api = Internals.newNodeApi(URI.create("http://" + address), "none");
      eventually(
          () ->
              assertThat(api.get("/api/v1/query?query=site_pages").body().findValues("metric"))
                  .hasSize(2)
                  .allSatisfy(
                      labels ->
                          assertThat(labels.toString())
                              .contains(
                                  "\"service\":\"web\"",
                                  "\"version\":\"1.0.1\"",
                                  "\"node\":\"node-")));
    } finally {
      prometheus.destroyForcibly().waitFor();
    }
    assertThat(fleet.anyReady().api().text("/v1/discovery/prometheus?service=none").strip())
        .isEqualTo("[]");
  }

  @Test
  @Order(3)
  void drain_underLoad_failsNoRequest() throws Exception {
    String node =
        fleet
            .anyReady()
            .api()
            .get("/v1/services/web")
            .body()
            .at("/facts/endpoints/0/node")
            .asText();

    assertThat(
            done(
                """
        wrk -c4 -d10m --timeout 10s http://127.0.0.1:%s/ &
        mycelium node drain %s --wait --force --timeout 60
        kill -INT $! && wait $!
        mycelium node resume %s
        """
                    .formatted(WEB, node, node)))
        .containsPattern("[1-9]\\d* requests in")
        .doesNotContain("errors", "Non-2xx");
  }

  @Test
  @Order(4)
  void port_withoutTheJournal_isServedByEveryMember() throws Exception {
    List<NodeApi> members = fleet.nodes().stream().map(FleetNode::api).toList();
    fleet.killWarden();
    try {
      assertAnswers();
      for (NodeApi member : members) {
        assertThat(member.text("/metrics"))
            .containsPattern("mycelium_service_connections_total\\{service=\"web\"} [1-9]");
        assertThat(member.get("/v1/discovery/prometheus").body().findValues("targets"))
            .isNotEmpty();
      }
    } finally {
      fleet.up();
    }
  }

  @Test
  @Order(5)
  void port_afterTheDeathOfAMember_isServedByTheOther_andSharedAgain() throws Exception {
    FleetNode node = fleet.node("node-2");
    ProcessHandle process = ProcessHandle.of(node.pid()).orElseThrow();
    node.hold().kill();
    process.onExit().join();

    assertAnswers();

    node.release().awaitReady();
    eventually(
        () ->
            assertThat(node.api().text("/metrics"))
                .contains("mycelium_service_listening{service=\"web\"} 1"));
  }

  @Test
  @Order(6)
  void removal_freesThePort() throws Exception {
    done(guide().getLast().text());

    eventually(
        () -> new ServerSocket(Integer.parseInt(WEB), 1, InetAddress.getLoopbackAddress()).close());
  }

  private void assertAnswers() throws IOException, InterruptedException {
    assertThat(
            done("curl -fsS -H 'Connection: close' 'http://127.0.0.1:%s/?[1-40]'".formatted(WEB))
                .lines())
        .filteredOn("second edition"::equals)
        .hasSize(40);
  }

  private List<Tutorial.Block> guide() throws IOException {
    return Tutorial.read(fleet.projectHome().resolve("docs/operating/services.md")).blocks();
  }

  /** A failure must not leave wrk running. */
  private String done(String commands) throws IOException, InterruptedException {
    Shell.Ended ended = shell.run("trap 'jobs -p | xargs -r kill' EXIT\n" + commands);
    assertThat(ended.code()).as("%s", ended.output()).isZero();
    return ended.output();
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertion);
  }
}
