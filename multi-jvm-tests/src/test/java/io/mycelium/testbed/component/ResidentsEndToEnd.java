package io.mycelium.testbed.component;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.WrittenComponent;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Residents, capabilities and healing copies in a fleet of four nodes in two zones. */
@Tag("healing")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ResidentsEndToEnd {
  private static final String AGENT = "agent";
  private static final String SOURCE =
      """
      package demo;
      import io.mycelium.api.*;
      public final class Main implements Component {
        public void start(ComponentContext c) {}
        public byte[] run(TaskContext t) throws Exception {
          if (t.operation().equals("fail")) throw new IllegalStateException("no luck");
          while (t.operation().equals("serve")
              && !t.awaitCancelled(java.time.Duration.ofSeconds(1))) {}
          return new byte[0];
        }
      }
      """;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(4)
              .withSetting("mycelium.promotion.settle", "2s")
              .withSetting("mycelium.promotion.min-uptime", "2s")
              .withSetting("mycelium.nodes.node-2.capabilities", "[gpu]")
              .withSetting("mycelium.nodes.node-3.zone", "cellar")
              .withSetting("mycelium.instance.idle-grace", "1s")
              .withSetting("mycelium.cache.heal-after", "1s"));

  private final Fleet fleet = FLEET.fleet();

  @BeforeAll
  static void publish() {
    publish(AGENT, "1.0.0");
  }

  private static void publish(String component, String version) {
    new WrittenComponent(component, version, SOURCE, "", "", "").publish(FLEET.fleet());
    for (FleetNode node : FLEET.fleet().nodes()) {
      Waiting.awaitTrue(
          node + " to know the release",
          Waiting.LIMIT,
          () ->
              node.api()
                  .get("/v1/components/" + component)
                  .body()
                  .at("/facts/latest")
                  .asText()
                  .equals(version));
    }
  }

  private String done(String line) {
    return fleet.verbs().done(line.split(" ", -1));
  }

  private String refused(String line) {
    return fleet.verbs().refused(line.split(" ", -1));
  }

  private static String instance(FleetNode node, String component) {
    return "instances/" + node.id() + "%2F" + component;
  }

  private FleetNode nodeOfKind(String kind) {
    return Waiting.awaitPresent(
        "a " + kind,
        Waiting.LIMIT,
        () ->
            fleet.nodes().stream()
                .filter(node -> facts("nodes/" + node.id()).path("kind").asText().endsWith(kind))
                .findFirst());
  }

  private JsonNode facts(String path) {
    return fleet.node("node-1").api().get("/v1/" + path).body().path("facts");
  }

  private JsonNode await(String path, String what, Predicate<JsonNode> wanted) {
    return Waiting.awaitPresent(
        what + " of " + path, Waiting.LIMIT, () -> Optional.of(facts(path)).filter(wanted));
  }

  private JsonNode awaitRunning(String resident, String version, int count) {
    return await(
        "residents/" + resident,
        count + " tasks in version " + version,
        now ->
            now.path("state").asText().equals("running")
                && now.path("running").asInt() == count
                && Collections.frequency(now.path("tasks").findValuesAsText("version"), version)
                    == count);
  }

  private void remove(String resident) {
    assertThat(done("resident remove " + resident)).contains("removing");
    Waiting.awaitTrue(
        "the removal of " + resident,
        Waiting.LIMIT,
        () -> fleet.node("node-1").api().get("/v1/residents/" + resident).status() == 404);
  }

  @Test
  void resident_followsUpdatesDrainsAndLosses() {
    publish("daemon", "1.0.0");
    FleetNode third = fleet.node("node-3");
    done("resident add daemon --component daemon --operation serve --on all");
    awaitRunning("daemon", "1.0.0", 4);
    assertThat(done("get residents")).containsPattern("daemon +daemon +all +running +4 +4");

    publish("daemon", "1.1.0");
    awaitRunning("daemon", "1.1.0", 4);
    try (EventLog log = fleet.openLog()) {
      assertThat(log.events("Resident|daemon"))
          .extracting(event -> event.type().substring("resident.".length()))
          .endsWith(
              "task-stopping",
              "task-ended",
              "task-started",
              "task-stopping",
              "task-ended",
              "task-started",
              "task-stopping",
              "task-ended",
              "task-started");
    }

    done("node drain node-3 --wait --timeout 60");
    awaitRunning("daemon", "1.1.0", 3);
    assertThat(done("get residents")).contains("node-3: drained");
    await(
        instance(third, "daemon"),
        "the unload",
        now -> now.path("slot").asText().equals("unloaded"));
    done("node resume node-3");
    awaitRunning("daemon", "1.1.0", 4);

    third.hold().kill();
    awaitRunning("daemon", "1.1.0", 3);
    third.release().awaitReady();
    awaitRunning("daemon", "1.1.0", 4);

    remove("daemon");
    assertThat(done("audit why resident daemon"))
        .contains("added resident daemon", "version 1.1.0 replaces 1.0.0", "drained", "removed");
  }

  @Test
  void drain_stopsResidentsAfterTheOtherTasksOfTheNode() {
    done("resident add cache --component agent --operation serve --on node=node-3");
    awaitRunning("cache", "1.0.0", 1);
    done("task submit --component agent --operation serve --on node-3 --id client");
    await("tasks/client", "the start", now -> now.path("state").asText().equals("running"));

    done("node drain node-3");
    assertThat(refused("node drain node-3 --wait --timeout 8"))
        .contains("still has 1 tasks", "(client)");
    assertThat(facts("tasks/resident.cache.1").path("state").asText()).isEqualTo("running");

    done("task cancel client");
    done("node drain node-3 --move");
    assertThat(facts("tasks/resident.cache.1").path("state").asText()).isEqualTo("cancelled");
    done("node resume node-3");
    awaitRunning("cache", "1.0.0", 1);
    remove("cache");
  }

  @Test
  void failingResident_saysWhyAndCanBeReplaced() {
    done("resident add flaky --component agent --operation fail --on node=node-1");
    await("residents/flaky", "a restart", now -> now.at("/tasks/0/failures").asInt() >= 2);
    assertThat(done("describe resident flaky"))
        .containsPattern("node-1 +failing +resident.flaky.\\d+ +1.0.0 .*no luck");
    assertThat(refused("task retry resident.flaky.1")).contains("belongs to a resident");

    String serving = "resident add flaky --component agent --operation serve --on zone=cellar";
    assertThat(refused(serving)).contains("--replace");
    done(serving + " --replace");
    assertThat(awaitRunning("flaky", "1.0.0", 1).at("/nodes/0").asText())
        .isEqualTo(fleet.node("node-3").id());
    remove("flaky");
  }

  @Test
  void badInput_isRefusedOrExplained() {
    String add = "resident add bad --operation serve --component ";
    assertThat(refused(add + "nothing --on all")).contains("nothing has no release");
    assertThat(refused(add + "agent --on node=node-9")).contains("node-9", "node-1");
    assertThat(refused(add + "agent --on some")).contains("selector 'some'");
    assertThat(refused(add + "agent --on all --option on-cut-off=PT5M")).contains("'on-cut-off'");
    assertThat(refused("resident remove bad")).contains("no resident 'bad'");
    try (EventLog log = fleet.openLog()) {
      assertThat(log.events("Resident|bad")).isEmpty();
    }

    assertThat(done(add + "agent --on zone=moon")).contains("no node matches zone=moon");
    remove("bad");
  }

  @Test
  void capabilities_areShownAndRequired() {
    String second = fleet.node("node-2").id();
    assertThat(done("describe node node-2")).containsPattern("capabilities: .*\"gpu\"");

    String submit = "task submit --component agent --operation once --requires gpu --id ";
    done(submit + "fits --wait");
    assertThat(facts("tasks/fits").path("node").asText()).isEqualTo(second);
    done(submit + "waits --not-on node-2");
    assertThat(done("describe task waits")).contains("lacks capability gpu", "excludes this node");
    done("task cancel waits");

    done("resident add gpu --component agent --operation serve --on all --requires gpu");
    assertThat(awaitRunning("gpu", "1.0.0", 1).at("/nodes/0").asText()).isEqualTo(second);
    remove("gpu");
  }

  @Test
  @Order(1) // Before any loss, after which the role moves by itself.
  void residentOnSclerotia_followsAPromotion() {
    done("resident add backbone --component agent --operation serve --on sclerotia");
    awaitRunning("backbone", "1.0.0", 3);
    FleetNode holder = nodeOfKind("sclerotium");
    FleetNode spare = nodeOfKind("rhizomorph");

    Waiting.awaitTrue(
        "the promotion of " + spare,
        Waiting.LIMIT,
        () ->
            fleet.verbs().run("node", "promote", spare.name(), "--replace", holder.name()).code()
                == 0);

    await(
        "residents/backbone",
        "the move to " + spare,
        now ->
            now.path("nodes").toString().contains(spare.id())
                && !now.path("nodes").toString().contains(holder.id()));
    remove("backbone");
  }

  @Test
  void copies_goToAnotherZoneAndReplaceALostOne() {
    publish("rare", "1.0.0");
    FleetNode third = fleet.node("node-3");
    List<FleetNode> rest = fleet.others(fleet.node("node-1"), third);
    Predicate<JsonNode> cached = now -> now.path("bundle").asText().equals("cached");
    done("task submit --component rare --operation once --on node-1 --wait");

    await(instance(third, "rare"), "a copy in the other zone", cached);
    assertThat(rest).noneMatch(node -> cached.test(facts(instance(node, "rare"))));

    third.hold().kill();
    Waiting.awaitTrue(
        "a copy after the loss",
        Waiting.LIMIT,
        () -> rest.stream().anyMatch(node -> cached.test(facts(instance(node, "rare")))));
  }
}
