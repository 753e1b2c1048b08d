package io.mycelium.testbed.component;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.distribution.SparePorts;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.WrittenComponent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Scheduled updates and alerts on three nodes in three zones; the last runs them in a process. */
@Tag("network")
@TestMethodOrder(MethodOrderer.MethodName.class)
final class UpdatesAndAlertsEndToEnd {
  private static final String SERVICES = "network-services";
  private static final String CONTRACT = "package acme; public interface Clock { long now(); }";
  private static final String MAIN =
      """
      package demo;
      import acme.Clock; import io.mycelium.api.*;
      public final class Main implements Component {
        public void start(ComponentContext c) { START; }
        public byte[] run(TaskContext t) throws Exception {
          while (!t.awaitCancelled(java.time.Duration.ofSeconds(10))) {}
          return new byte[0];
        }
      }
      """;
  private static final String ALERTMANAGER =
      """
      route: {receiver: test, group_by: [alertname, node], group_wait: 0s, group_interval: 1s}
      receivers: [{name: test, webhook_configs: [{url: "http://RECEIVER/forwarded"}]}]
      """;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .publishing(SERVICES, "10m")
              .withSetting("mycelium.instance.idle-grace", "2s")
              .withSetting("mycelium.nodes.node-1.zone", "west")
              .withSetting("mycelium.nodes.node-2.zone", "lab")
              .withSetting("mycelium.nodes.node-3.zone", "east")
              .withSetting("mycelium.nodes.node-3.isolation.components." + SERVICES, "process"));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();
  private final Map<String, List<JsonNode>> received = new ConcurrentHashMap<>();

  @Test
  void updates_goInDependencyOrderAndByZone_andWaitForTheirWindow() throws Exception {
    publish("1.0.0", "clock", "app");
    for (String name : List.of("clock", "app")) {
      verbs.done("release", "policy", name, "manual");
      verbs.done("resident", "add", name, "--component", name, "--operation", "x", "--on", "all");
      verbs.done("wait", "resident", name, "--for", "state=running");
    }
    publish("1.1.0", "clock", "app");

    runPage("updates.md", Map.of());

    assertThat(verbs.done("run", SERVICES, "update.plan", "components=clok", "--on", "node-3"))
        .contains("clok: no node has it loaded");
    assertThat(verbs.refused("run", SERVICES, "update.run", "components=*", "window=Sunday"))
        .contains("is not like 'Mon-Fri 22:00-04:00 Europe/Berlin'");
    try (EventLog log = fleet.openLog()) {
      List<LoggedEvent> events =
          log.events("Release|").stream().filter(e -> e.type().contains("rollout")).toList();
      assertThat(events)
          .extracting(LoggedEvent::entity)
          .isSortedAccordingTo(Comparator.reverseOrder());
      assertThat(events.get(0).fields().at("/plan/canaries").toString())
          .contains(fleet.node("node-2").id());
      assertThat(events.get(1).fields().at("/waves/groups").toString())
          .isEqualTo("[[\"%s\"]]".formatted(fleet.node("node-1").id()));
      assertThat(events.toString()).contains("wave 1 of 2");
    }

    String later =
        InstantSource.system().instant().atZone(ZoneOffset.UTC).plusDays(2).getDayOfWeek().name();
    verbs.done("resident", "remove", "updates");
    await("the end of the resident", () -> !verbs.done("get", "residents").contains("updates"));
    publish("1.2.0", "clock");
    schedule(later.substring(0, 3) + " 01:00-02:00 UTC");
    await(
        "the wait",
        () ->
            verbs
                .done("get", "tasks", "-o", "json")
                .contains("waiting for the window " + later.substring(0, 3)));
    assertThat(rollout()).isEqualTo("1.1.0 done");
    schedule("daily 00:00-00:00 UTC");
    await("the scheduled rollout", () -> rollout().equals("1.2.0 done"));
    List.of("soon", "app", "clock").forEach(name -> verbs.done("resident", "remove", name));
  }

  private void schedule(String window) {
    Map<String, Object> input =
        Map.of(
            "components",
            "*",
            "window",
            window,
            "soak",
            "PT1S",
            "watch",
            "PT1S",
            "intervalMs",
            500);
    verbs.done(
        "resident",
        "add",
        "soon",
        "--component",
        SERVICES,
        "--operation",
        "update.serve",
        "--on",
        "node=node-3",
        "--replace",
        "--input",
        TestJson.write(input));
  }

  private String rollout() {
    JsonNode facts =
        TestJson.parse(verbs.done("rollout", "status", "clock", "-o", "json")).path("facts");
    return facts.path("to").asText() + " " + facts.path("stage").asText();
  }

  private void publish(String version, String... names) {
    for (String name : names) {
      boolean provides = name.equals("clock");
      String start = provides ? "offer(Clock.class, () -> 1)" : "require(Clock.class)";
      new WrittenComponent(
              name,
              version,
              MAIN.replace("START", "c.services()." + start),
              CONTRACT,
              provides ? version : "",
              provides ? "" : "^" + version)
          .publish(fleet);
      for (FleetNode node : fleet.nodes()) {
        await(
            "the release",
            () -> node.api().get("/v1/components/" + name).body().toString().contains(version));
      }
    }
  }

  @Test
  void alerts_reachAlertmanager_andAWebhookInAlertmanagersOwnForm() throws Exception {
    HttpServer receiver = receiver();
    String address = "127.0.0.1:" + receiver.getAddress().getPort();
    int port = SparePorts.next();
    Process alertmanager = alertmanager(port, address);
    try {
      runPage(
          "README.md",
          Map.of(
              "127.0.0.1:9093",
              "127.0.0.1:" + port,
              "127.0.0.1:5001",
              address,
              "--on all",
              "--on all --input '{\"intervalMs\":500}'"));
      thresholds("{\"cpu_count\":{\"above\":0}}");
      awaitBoth("firing");
      await("the shared alerts", () -> run("monitor.alerts").path("alerts").size() == 3);
      thresholds("{}");
      awaitBoth("resolved");

      JsonNode ours = messages("/alerts", "firing").getFirst();
      JsonNode theirs = messages("/forwarded", "firing").getFirst();
      for (String part : List.of("", "/alerts/0", "/alerts/0/labels")) {
        assertThat(ours.at(part).fieldNames())
            .toIterable()
            .containsExactlyInAnyOrderElementsOf(
                theirs.at(part).propertyStream().map(Map.Entry::getKey).toList());
      }
      assertThat(run("monitor.history").path("samples").size()).isGreaterThan(1);
      verbs.done("resident", "remove", "monitor");
      verbs.done("wait", "instance", "node-1/" + SERVICES, "--for", "slot=unloaded");
    } finally {
      alertmanager.destroy();
      receiver.stop(0);
    }
  }

  private HttpServer receiver() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          received
              .computeIfAbsent(
                  exchange.getRequestURI().getPath(), _ -> new CopyOnWriteArrayList<>())
              .add(TestJson.parse(new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    return server;
  }

  private Process alertmanager(int port, String receiver) throws IOException {
    Path config = fleet.work().resolve("alertmanager.yml");
    Files.writeString(config, ALERTMANAGER.replace("RECEIVER", receiver));
    return new ProcessBuilder(
            Shell.onPath("prometheus-alertmanager").toString(),
            "--config.file=" + config,
            "--storage.path=" + fleet.work().resolve("alertmanager"),
            "--web.listen-address=127.0.0.1:" + port,
            "--cluster.listen-address=")
        .redirectErrorStream(true)
        .redirectOutput(fleet.work().resolve("alertmanager.log").toFile())
        .start();
  }

  private void awaitBoth(String status) {
    for (String path : List.of("/alerts", "/forwarded")) {
      await(
          "%s alerts of three zones at %s".formatted(status, path),
          () ->
              messages(path, status).stream()
                      .map(m -> m.at("/commonLabels/zone"))
                      .distinct()
                      .count()
                  == 3);
    }
  }

  private List<JsonNode> messages(String path, String status) {
    return received.getOrDefault(path, List.of()).stream()
        .filter(message -> message.path("status").asText().equals(status))
        .filter(message -> message.toString().contains("cpu_count is"))
        .toList();
  }

  private void thresholds(String json) {
    verbs.done("run", SERVICES, "monitor.thresholds", "thresholds=" + json);
  }

  private JsonNode run(String operation) {
    return fleet.tasks().run(TaskOrder.coordination(operation));
  }

  private static void await(String what, BooleanSupplier condition) {
    Waiting.awaitTrue(what, Waiting.LIMIT, condition);
  }

  private void runPage(String name, Map<String, String> replacements) throws Exception {
    Path programs = Files.createDirectories(fleet.work().resolve("programs"));
    Shell.program(
        programs.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA=%s exec %s \"$@\""
            .formatted(fleet.directory(), Internals.launcher(verbs)));
    Shell shell = new Shell(fleet.work(), programs, fleet.work());
    Path page = fleet.projectHome().resolve("components/network-services").resolve(name);
    replacements.keySet().forEach(text -> assertThat(page).content(UTF_8).contains(text));
    String output = "";
    for (var block : Tutorial.read(page).blocks()) {
      if (block.language().equals("text")) {
        assertThat(Tutorial.missing(block.text(), output)).as(output).isEmpty();
      } else {
        String commands = block.text();
        for (Map.Entry<String, String> each : replacements.entrySet()) {
          commands = commands.replace(each.getKey(), each.getValue());
        }
        Shell.Ended ended = shell.run(commands);
        output = ended.output();
        System.out.println(commands + output);
        assertThat(ended.code()).as(output).isZero();
      }
    }
  }
}
