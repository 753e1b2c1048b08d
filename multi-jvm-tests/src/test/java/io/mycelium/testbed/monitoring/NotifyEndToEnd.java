package io.mycelium.testbed.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A webhook of two nodes, through a failover and a restart. */
@Tag("jobs")
final class NotifyEndToEnd {
  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(2));

  private final Fleet fleet = FLEET.fleet();
  private final List<JsonNode> events = new CopyOnWriteArrayList<>();
  private volatile int status = 204;
  private HttpServer receiver;

  @BeforeEach
  void startReceiver() throws IOException {
    receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.createContext(
        "/s3cret",
        exchange -> {
          int answer = status;
          JsonNode message =
              TestJson.parse(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          if (answer == 204) {
            message.path("events").forEach(events::add);
          }
          exchange.sendResponseHeaders(answer, -1);
          exchange.close();
        });
    receiver.start();
  }

  @AfterEach
  void stopReceiver() {
    receiver.stop(0);
  }

  @Test
  void notices_arriveAfterAFailoverAndARestart_andTheUrlStaysSecret() throws IOException {
    String url = "http://127.0.0.1:%d/s3cret".formatted(receiver.getAddress().getPort());
    Files.createDirectories(fleet.work().resolve("noisy"));
    write(
        "noisy/component.yaml",
        "{component: noisy, operations: {main: {command: [sh, -c, 'echo private >&2; exit 1']}}}");
    write("lines", "private\n");
    write(
        "fleet.yaml",
        "{notify: {ops: {url: '%s', heartbeat: 5s}}, schedules: {nightly: {cron: '@yearly', component: noisy, operation: main, notify: ops}}}"
            .formatted(url));
    done("publish WORK/noisy");
    String job = "run noisy main --each-line WORK/lines --notify ops --job ";
    assertThat(refused(job + "early")).contains("there is no webhook 'ops'");
    assertThat(done("apply -f WORK/fleet.yaml")).contains("notify: ops").doesNotContain("s3cret");
    done("notify add ops --url " + url);
    done("notify test ops");
    awaitEvent("\"type\":\"heartbeat\"");
    assertThat(done("notify key ops")).startsWith("whsec_");

    status = 500;
    assertThat(refused("notify test ops")).contains("status 500").doesNotContain("s3cret");
    refused(job + "books");
    done("schedule trigger nightly");
    Waiting.awaitTrue(
        "a failed delivery",
        Waiting.LIMIT,
        () -> fleet.anyReady().api().get("/v1/webhooks").body().toString().contains("failing"));
    FleetNode sender =
        fleet.nodes().stream().min(Comparator.comparing(FleetNode::id)).orElseThrow();
    sender.hold().kill();
    status = 204;
    awaitEvent("\"name\":\"books\",\"schedule\":\"\",\"state\":\"failed\",\"items\":1");
    awaitEvent("\"name\":\"nightly.manual-1\",\"schedule\":\"nightly\"");
    awaitEvent("\"code\":\"node-down\"");

    sender.release().awaitReady();
    fleet.killAll();
    fleet.up();
    refused(job + "later");
    awaitEvent("\"name\":\"later\"");
    assertThat(events.toString()).doesNotContain("private");
    assertThat(refused("notify remove ops")).contains("nightly");
    String exported = done("export");
    assertThat(exported).contains("notify: ops", "heartbeat: 5s");
    assertThat(exported + done("events -o json") + done("notify list") + fleet.logs())
        .doesNotContain("s3cret");
    write("exported.yaml", exported);
    done("diff --prune --exit-code -f WORK/exported.yaml");
    done("schedule remove nightly");
    done("notify remove ops");
    done("notify add ops --format text --no-problems --url " + url);
    assertThat(done("notify list")).containsPattern("ops +text +(false|no) +active");
  }

  private void awaitEvent(String text) {
    Waiting.awaitTrue(text, Waiting.LIMIT, () -> events.toString().contains(text));
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(fleet.work().resolve(name), text);
  }

  private String done(String command) {
    return fleet.verbs().done(words(command));
  }

  private String refused(String command) {
    return fleet.verbs().refused(words(command));
  }

  private String[] words(String command) {
    return Stream.of(command.split(" "))
        .map(word -> word.replace("WORK", fleet.work().toString()))
        .toArray(String[]::new);
  }
}
