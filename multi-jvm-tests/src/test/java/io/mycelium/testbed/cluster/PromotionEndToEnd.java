package io.mycelium.testbed.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Bundled;
import io.mycelium.testbed.support.WrittenComponent;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Six real nodes, among which the role of sclerotium moves. */
@Tag("healing")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PromotionEndToEnd {
  private static final String SERVICES = "network-services";
  private static final String FAILS_TO_START =
      """
      package demo;
      import io.mycelium.api.*;
      public final class Main implements Component {
        public void start(ComponentContext c) { throw new IllegalStateException("no quorum"); }
        public byte[] run(TaskContext t) { return new byte[0]; }
        public void stop() {}
      }
      """;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(6)
              .withSetting("mycelium.promotion.settle", "2s")
              .withSetting("mycelium.promotion.min-uptime", "2s")
              .withSetting("mycelium.promotion.restart-grace", "90s")
              .publishing(SERVICES, "10m"));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();

  @Test
  @Order(1)
  void sclerotia_lostOneByOne_areReplaced_andTheRootMendsALostMajority() {
    List<FleetNode> originals = nodes(PromotionEndToEnd::isWitness);
    assertThat(originals).hasSize(3).isEqualTo(nodes(PromotionEndToEnd::isSclerotium));
    for (FleetNode original : originals) {
      original.hold().kill();
      await(
          original + " to be replaced",
          () -> !nodes(PromotionEndToEnd::isWitness).contains(original));
    }
    List<FleetNode> successors = nodes(PromotionEndToEnd::isWitness);
    assertThat(successors).hasSize(3).doesNotContainAnyElementsOf(originals);
    FleetNode last = successors.getFirst();
    publish(Bundled.newer(SERVICES, 1));
    runs(Bundled.newer(SERVICES, 1), last);

    assertThat(verbs.done("audit", "why", "node", last.name()))
        .containsSubsequence(
            "(incarnation 1) lost.",
            last.name() + " was ready, and the fleet began to promote it in place of node-",
            "preloaded network-services@%s; there is no release of advanced-consensus"
                .formatted(Bundled.version(SERVICES)),
            last.name() + " became a dynamic sclerotium under term",
            "2 of 3 witnesses signed the handover");
    assertThat(kinds(TestJson.parse(verbs.done("audit", "at", "now", "nodes", "-o", "json"))))
        .hasSize(6)
        .isEqualTo(kinds(TestJson.parse(verbs.done("get", "nodes", "-o", "json"))));
    assertThat(verbs.done("audit", "why", last.name() + "/" + SERVICES))
        .contains("is a promotion of this node");

    for (FleetNode lost : successors.subList(1, 3)) {
      lost.hold().kill();
      await(lost + " to be lost", () -> role(lost).path("reason").asText().contains("lost"));
    }
    assertThat(verbs.refused("node", "demote", last.name())).contains("a majority is 2");
    publish(Bundled.newer(SERVICES, 2));
    String data = fleet.directory().toString();
    assertThat(last.api().get("/v1/witnesses").body().at("/facts/waits-for").asText())
        .contains("1 of 3 witnesses");
    assertThat(
            verbs.refused("keys", "appoint-witnesses", successors.getLast().name(), "--data", data))
        .contains("is not running");
    verbs.done("keys", "appoint-witnesses", "--data", data);
    runs(Bundled.newer(SERVICES, 2), last);

    // These have slept through three grants and the appointment.
    fleet.heal();
    await("the dedicated sclerotia", () -> nodes(PromotionEndToEnd::isWitness).equals(originals));
    assertThat(nodes(role -> role.path("kind").asText().equals("dedicated-sclerotium")))
        .isEqualTo(originals);
    publish(Bundled.newer(SERVICES, 3));
    runs(Bundled.newer(SERVICES, 3), originals.getFirst());
  }

  @Test
  @Order(2)
  void sclerotium_thatItsWardenRestarts_keepsTheRoleAndItsTerm() {
    FleetNode holder = nodes(PromotionEndToEnd::isSclerotium).getFirst();
    long term = role(holder).path("term").asLong();
    holder.kill();
    fleet.heal();

    assertThat(role(holder).path("term").asLong()).isEqualTo(term);
  }

  @Test
  @Order(3)
  void requests_moveTheRole_orAreRefusedAndChangeNothing() {
    FleetNode holder = nodes(PromotionEndToEnd::isSclerotium).getFirst();
    FleetNode spare = nodes(role -> !isSclerotium(role)).getFirst();
    verbs.done("node", "drain", spare.name());
    await("the drain", () -> role(spare).path("reason").asText().contains("drained"));
    assertThat(verbs.refused("node", "promote", spare.name())).contains("not ready: it is drained");
    verbs.done("node", "resume", spare.name());
    await("readiness", () -> role(spare).path("ready").asBoolean());

    assertThat(verbs.done("node", "promote", spare.name(), "--replace", holder.name()))
        .contains(spare.name() + " is a dynamic-sclerotium", holder.name() + " is a rhizomorph");
    assertThat(nodes(PromotionEndToEnd::isWitness)).contains(spare).doesNotContain(holder);

    new WrittenComponent("advanced-consensus", "1.0.0", FAILS_TO_START, "", "", "").publish(fleet);
    awaitRelease("advanced-consensus", "1.0.0");
    await("readiness", () -> role(holder).path("ready").asBoolean());
    List<FleetNode> before = nodes(PromotionEndToEnd::isSclerotium);
    assertThat(verbs.refused("node", "promote", holder.name()))
        .contains("reverted: advanced-consensus could not be loaded", "no quorum");
    assertThat(nodes(PromotionEndToEnd::isSclerotium)).isEqualTo(before);
  }

  private static boolean isWitness(JsonNode role) {
    return role.path("witness").asBoolean();
  }

  private static boolean isSclerotium(JsonNode role) {
    return role.path("kind").asText().endsWith("sclerotium");
  }

  private static Set<String> kinds(JsonNode nodes) {
    return TestJson.items(nodes).stream()
        .map(node -> node.path("facts"))
        .map(is -> "%s %s %s".formatted(is.path("node"), is.path("kind"), is.path("term")))
        .collect(Collectors.toSet());
  }

  private static void await(String what, BooleanSupplier condition) {
    Waiting.awaitTrue(what, Waiting.LIMIT, condition);
  }

  private List<JsonNode> roles() {
    return Waiting.awaitPresent(
        "the roles",
        Waiting.LIMIT,
        () ->
            Optional.of(fleet.anyReady().api().get("/v1/roles"))
                .filter(NodeApi.Reply::isDone)
                .map(reply -> TestJson.items(reply.body().path("items"))));
  }

  private List<FleetNode> nodes(Predicate<JsonNode> condition) {
    return roles().stream()
        .filter(item -> condition.test(item.path("facts")))
        .map(item -> fleet.nodeOfId(item.path("name").asText()))
        .toList();
  }

  private JsonNode role(FleetNode node) {
    return TestJson.parse(verbs.done("node", "readiness", node.name(), "-o", "json")).path("facts");
  }

  private void awaitRelease(String component, String version) {
    for (FleetNode node : fleet.nodes().stream().filter(FleetNode::isReady).toList()) {
      await(
          "%s to use %s %s".formatted(node, component, version),
          () ->
              node.api()
                  .get("/v1/components/" + component)
                  .body()
                  .at("/facts/latest")
                  .asText()
                  .equals(version));
    }
  }

  private void publish(String version) {
    fleet.publisher().release(fleet.publisher().signChanged(SERVICES, version, "10m"));
  }

  private void runs(String version, FleetNode node) {
    awaitRelease(SERVICES, version);
    fleet.tasks().run(TaskOrder.coordination("monitor.sample").withVersions(version).on(node));
  }
}
