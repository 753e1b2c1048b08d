package io.mycelium.testbed.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.WrittenComponent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Five real nodes: a backbone of three, and a majority that goes on. */
@Tag("fleet")
final class FiveNodesEndToEnd {
  private static final int MANY = 12;
  private static final String SERVICES = "network-services";
  private static final String ECHO =
      """
      package demo;
      import io.mycelium.api.*;
      public final class Main implements Component {
        public void start(ComponentContext c) {}
        public byte[] run(TaskContext t) { return t.input(); }
      }
      """;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(FleetPlan.aFleet().withNodes(5).publishing(SERVICES, "10m"));

  private final Fleet fleet = FLEET.fleet();
  private final Tasks tasks = fleet.tasks();

  @Test
  void eachNode_hasAnAddressOfItsOwn() {
    assertThat(fleet.nodes().stream().map(FleetNode::host))
        .doesNotHaveDuplicates()
        .allMatch(host -> host.startsWith("127."));
  }

  @Test
  void fiveNodes_withThreeSclerotia_allRunTasksAndSurviveTheirFounder() {
    for (FleetNode viewer : fleet.nodes()) {
      // After another test, a dynamic sclerotium may still stand in for a dedicated one.
      assertThat(fleet.described(viewer))
          .hasSize(5)
          .filteredOn(node -> node.path("kind").asText().endsWith("-sclerotium"))
          .as("as %s sees it", viewer)
          .hasSize(3);
    }
    List<String> done = new ArrayList<>();
    for (FleetNode node : fleet.nodes()) {
      String task = tasks.submit(TaskOrder.coordination("monitor.sample").on(node));
      assertThat(tasks.awaitSuccess(task).path("node").asText()).isEqualTo(node.id());
      done.add(task);
    }

    FleetNode founder = fleet.node("node-1");
    founder.hold();
    founder.kill();

    List<String> more = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      more.add(tasks.submit(TaskOrder.coordination("monitor.sample")));
    }
    for (String task : more) {
      assertThat(tasks.awaitSuccess(task).path("node").asText()).isNotEqualTo(founder.id());
    }
    for (String task : done) {
      assertThat(tasks.awaitSuccess(task).path("attempt").asLong()).isEqualTo(1);
    }
  }

  @Test
  void nodesThatFetchTheSameAtOnce_findEachOther_andSpareTheSource() throws IOException {
    // Nodes reuse the chunks that they have, so this content is in no other bundle.
    WrittenComponent echo = new WrittenComponent("echo", "1.0.0", ECHO, "", "", "");
    Path prepared = echo.prepare(fleet.projectHome(), fleet.work());
    byte[] data = new byte[4 << 20];
    RandomGeneratorFactory.of("SplittableRandom").create(1).nextBytes(data);
    Files.write(prepared.resolve("content/data"), data);
    echo.publish(fleet, prepared);
    TaskOrder use = TaskOrder.running(echo.name(), "echo");

    List<String> together = new ArrayList<>();
    for (FleetNode node : fleet.nodes()) {
      together.add(tasks.submit(use.withId("together-on-" + node.name()).on(node)));
    }
    together.forEach(tasks::awaitSuccess);

    long content = 0;
    long fromSources = 0;
    try (EventLog log = fleet.openLog()) {
      for (FleetNode node : fleet.nodes()) {
        JsonNode evidence = log.evidence(node, echo.name(), echo.version());
        content = evidence.path("contentBytes").asLong();
        fromSources +=
            TestJson.items(evidence.path("sources")).stream()
                .filter(source -> !source.path("source").asText().startsWith("peer:"))
                .mapToLong(source -> source.path("transferredBytes").asLong())
                .sum();
      }
    }
    // The first knows nobody and fetches all, the second finds it and fetches half at most, and
    // so on: 1 + 1/2 + 1/3 + 1/4 + 1/5. Without each other it would be 5.
    assertThat((double) fromSources / content).isBetween(1.0, 2.3);
  }

  @Test
  void majorityOfThree_withOneFrozenAndOneKilled_goesOn() {
    FleetNode frozen = fleet.node("node-2");
    FleetNode killed = fleet.node("node-4");
    TaskOrder watch =
        TaskOrder.coordination("monitor.watch").with(Map.of("intervalMs", 500, "samples", 20));
    List<String> running = new ArrayList<>();
    // Nothing binds these to a node, so they may go on elsewhere.
    for (int i = 0; i < 5; i++) {
      running.add(tasks.submit(watch.withId("majority-" + i)));
    }
    running.forEach(tasks::awaitProgress);
    killed.hold();

    frozen.freeze();
    killed.kill();

    String meanwhile = tasks.submit(TaskOrder.coordination("monitor.sample"));
    JsonNode task = tasks.awaitSuccess(meanwhile);
    assertThat(task.path("node").asText()).isNotIn(frozen.id(), killed.id());
    for (String each : running) {
      assertThat(tasks.awaitSuccess(each).path("node").asText()).isNotEmpty();
    }
    FleetNode viewer = fleet.node("node-3");
    Waiting.awaitTrue("three of five up", Waiting.LIMIT, () -> fleet.up(viewer).size() == 3);
  }
}
