package io.mycelium.testbed.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Guide;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Live settings and fleet files on two nodes. */
@Tag("services")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConfigEndToEnd {
  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(2)
              .withSetting("mycelium.nodes.node-2.configuration.greeter.colour", "local"));

  private final Fleet fleet = FLEET.fleet();

  @Test
  @Order(1)
  void guide_doesWhatItSays() throws Exception {
    new Guide(fleet).run("docs/operating/config.md");

    assertThat(done("export")).contains("schedules: {}", "update-policies: {}", "greeting: Hello");
    assertThat(done("audit why setting greeter:greeting"))
        .contains("to 'Good morning'", "was 'Hello' on all");
    assertThat(done("config history instance")).contains("unset", "2m");
  }

  @Test
  @Order(2)
  void settings_reachARunningProgram_andANodeThatWasDown() {
    done("config set programs.max-running 1");
    done("task submit --component greeter --operation watch --id first --option node=node-2");
    awaitOutput("task logs first", "Hello");
    done("task submit --component greeter --operation main --id second --option node=node-2");
    awaitOutput("describe task second", "the node runs 1 programs");
    done("config set greeter:colour red --on all --node node-1");
    done("config set greeter:greeting Moin --on zone=local --node node-1");
    done("config unset programs.max-running");

    awaitOutput("task logs first", "{\"colour\":\"local\",\"greeting\":\"Moin\"}");
    done("wait task second --for state=succeeded");
    assertThat(fleet.node("node-1").api().get("/v1/config?target=node-2").body().toString())
        .contains("mycelium.conf wins", "zone=local wins");
    assertThat(refused("config set cpus 2 --node node-2")).contains("--on node=NODE");
    assertThat(refused("config set cpus 2 --on node=node-9")).contains("no node 'node-9'");
    assertThat(refused("config set greter:a b")).contains("has no release");

    done("task cancel first");
    FleetNode down = fleet.node("node-2").hold().kill();
    // A write that is sent to the dead node's shard gets no answer.
    awaitOutput("get nodes", "lost");
    done("config set greeter:greeting Hei --on node=node-2");
    down.release().awaitReady();
    assertThat(done("run greeter main --on node-2")).contains("Hei");
  }

  @Test
  @Order(3)
  void apply_withOneWrongEntry_changesNothing() throws IOException {
    String before = done("export");
    write(
        "bad.yaml",
        """
        settings: {all: {cpus: 3}}
        schedules:
          never: {cron: 0 0 30 2 *, component: greeter, operation: main}
        residents:
          absent: {component: nobody, operation: main, on: all}
        """);
    String token =
        fleet
            .anyReady()
            .api()
            .post("/v1/tokens/deploy/create?role=operator")
            .body()
            .at("/facts/token")
            .asText();
    FleetClient operator =
        FleetClient.of(List.of(Internals.base(fleet.anyReady().api())), token, "");
    FleetFile mixed =
        new FleetFile(
            Map.of(),
            Map.of(),
            Map.of(),
            Map.of("greeter", new FleetFile.UpdatePolicyEntry("manual", List.of(), "")),
            Map.of("all", Map.of("cpus", "3")),
            null);

    assertThat(refused("apply --prune -f WORK/bad.yaml"))
        .contains("line 3, field 'schedules.never'", "line 5, field 'residents.absent'");
    assertThatThrownBy(() -> operator.config().apply(mixed, false))
        .hasMessageContaining("needs the role admin");
    assertThat(refused("export --at -2d")).contains("before the log began");
    assertThat(done("export")).isEqualTo(before);
  }

  @Test
  @Order(4)
  void export_restoresWhatCommandsAdded() throws IOException {
    Files.createDirectories(fleet.work().resolve("site"));
    write(
        "site/component.yaml",
        "{component: site, operations: {serve: {command: [python3, -m, http.server, -b, 127.0.0.1, $PORT], health: {http: /}}}}");
    write("lines", "a\nb\n");
    write("empty.yaml", "{}");
    done("publish WORK/site");
    int port;
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = taken.getLocalPort();
      write(
          "web.yaml",
          "services: {web: {component: site, operation: serve, port: %d, idle: 90s}}\nupdate-policies: {site: {policy: always}}"
              .formatted(port));
      assertThat(refused("apply -f WORK/web.yaml"))
          .contains("line 1", port + " (Address already in use)");
    }
    String service =
        "service add old --component site --operation serve --replicas 0..2 --on node=node-1 --port "
            + port;
    String schedule =
        "schedule add lines --cron @yearly --component greeter --operation main --each-line WORK/lines --file WORK/lines --retries 2 --option time-limit=90m --option not-on=node-2";
    done(service);
    done(schedule);
    done("schedule pause lines");
    done("release policy site manual");
    write("site/index.html", "new");
    done("publish WORK/site");
    String exported = done("export");
    write("all.yaml", exported);

    assertThat(refused("apply -f WORK/web.yaml")).contains("service 'old' has port");
    assertThat(done("apply --prune -f WORK/web.yaml")).contains("export --at TIME");
    done("wait service web --for state=running");
    done("diff --prune --exit-code -f WORK/web.yaml");
    done("apply --prune -f WORK/all.yaml");

    assertThat(done("export"))
        .isEqualTo(exported)
        .isEqualTo(done("export --at now"))
        .contains("node=node-1", "1h30m", "paused: true", "from: ");
    write("all.json", done("export -o json"));
    done("diff --prune --exit-code -f WORK/all.json");
    // Without --replace, both refuse a rule that differs.
    done(service);
    done(schedule);
    assertThat(done("apply -f WORK/empty.yaml")).contains("keep", "no changes");

    fleet.killAll();
    fleet.up();
    assertThat(done("export")).isEqualTo(exported);
    done("wait service old --for state=idle");
    try (InputStream page = URI.create("http://127.0.0.1:" + port).toURL().openStream()) {
      assertThat(page).asString(UTF_8).contains("component.yaml");
    }
  }

  private void awaitOutput(String command, String text) {
    Waiting.awaitTrue(
        text, Waiting.LIMIT, () -> fleet.verbs().run(words(command)).output().contains(text));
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
