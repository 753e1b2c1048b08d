package io.mycelium.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.Linearizability.Call;
import io.mycelium.testbed.Linearizability.Effect;
import io.mycelium.testbed.Tutorial.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs {@code docs/operating/consensus.md} on four hosts, and then makes them fail under load. */
@Tag("raft-hosts")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RaftHostsEndToEnd {
  private static final String COMPONENT = "advanced-consensus";
  private static final long SEED = 72;

  @RegisterExtension
  static final HostFleetExtension FLEET =
      HostFleetExtension.of(
          FleetPlan.aFleet().withNodes(4).withSetting("mycelium.instance.idle-grace", "5s"));

  private final HostFleet fleet = FLEET.fleet();
  private final List<HostNode> nodes = fleet.nodes();

  @Test
  @Order(1)
  void page_runs_andMembersFollowPromotionAndDemotion() throws IOException {
    String output = "";
    for (Block block :
        Tutorial.read(Fleet.home().resolve("docs/operating/consensus.md")).blocks()) {
      if (block.language().equals("text")) {
        assertThat(Tutorial.missing(block.text(), output)).as(output).isEmpty();
      } else if (block.language().equals("sh")) {
        output = run(block.text());
      }
    }

    HostNode demoted = nodes.get(2);
    awaitMembers(fleet.others(demoted));
    assertThat(nodes.getFirst().verbs().done("audit", "why", "node", nodes.get(3).name()))
        .contains("preloaded " + COMPONENT);
    String instance = "/v1/instances/" + demoted.id() + "%2F" + COMPONENT;
    Waiting.awaitTrue(
        "the unload on the demoted node",
        Waiting.LIMIT,
        () ->
            demoted
                .api()
                .get(instance)
                .body()
                .at("/facts/slot")
                .asText()
                .equalsIgnoreCase("unloaded"));
    TaskOrder get = TaskOrder.running(COMPONENT, "raft.get").with(Map.of("key", "colour"));
    assertThat(fleet.tasks().run(get.on(demoted)).path("value").asText()).isEqualTo("green");
  }

  @Test
  @Order(2)
  void history_underAKillAPartitionAndAPowerLoss_isLinearizable() throws IOException {
    List<Call> history;
    try (RaftClients clients = new RaftClients(fleet, SEED)) {
      clients.awaitWrites(nodes);

      HostNode killed = leader("kill").kill();
      clients.awaitWrites(fleet.others(killed));
      clients.awaitWrites(nodes);

      HostNode cutOff = leader("cut off");
      List<Host> rest = fleet.others(cutOff).stream().map(HostNode::host).toList();
      try (Fault _ = fleet.network().partition(List.of(cutOff.host()), rest)) {
        clients.awaitWrites(fleet.others(cutOff));
        // The remaining rhizomorph is promoted, and takes the lost member's place.
        awaitMembers(fleet.others(cutOff));
      }
      fleet.heal();
      clients.awaitWrites(nodes);

      System.out.println("power off all hosts");
      nodes.stream().map(node -> node.host().powerOff()).toList().forEach(Fault::undo);
      fleet.heal();
      clients.awaitWrites(nodes);
      history = clients.finish();
    }

    System.out.printf("seed %d: %d calls%n", SEED, history.size());
    assertThat(Linearizability.violation(history)).isEmpty();
    assertThat(Linearizability.violation(withStaleRead(history))).isPresent();
  }

  /** The same history with a last read that returns the first acknowledged write. */
  private static List<Call> withStaleRead(List<Call> history) {
    String old =
        history.stream()
            .filter(call -> call.end() != Linearizability.NEVER)
            .flatMap(
                call ->
                    call.effect() instanceof Effect.Wrote(String value)
                        ? Stream.of(value)
                        : Stream.empty())
            .findFirst()
            .orElseThrow();
    List<Call> changed = new ArrayList<>(history);
    changed.add(new Call(new Effect.Read(old), System.nanoTime(), System.nanoTime()));
    return changed;
  }

  /** Runs commands on the founder, in an installation that has only this component. */
  private String run(String commands) throws IOException {
    Path home = fleet.work().resolve("home");
    if (!Files.exists(home)) {
      Files.createSymbolicLink(
          Files.createDirectories(home.resolve("components")).resolve(COMPONENT),
          Fleet.home().resolve("components").resolve(COMPONENT));
    }
    String script =
        commands
            .replace("install-bundled", "install-bundled --home " + home)
            .replace("node-3", nodes.get(2).name())
            .replace("node-4", nodes.get(3).name());
    String output = new ClusterPage(fleet).run(nodes.getFirst().host(), script);
    System.out.println(script + output);
    return output;
  }

  private HostNode leader(String fault) {
    HostNode leader =
        fleet.nodeOfId(
            Waiting.awaitPresent(
                "a leader",
                Waiting.LIMIT,
                () -> Optional.ofNullable(status().path("leader").textValue())));
    System.out.println(fault + " " + leader + " at " + InstantSource.system().instant());
    System.out.println(fleet.verbs().done("memory", "list", "--node", leader.name()));
    return leader;
  }

  private void awaitMembers(List<HostNode> members) {
    Set<String> expected = members.stream().map(HostNode::id).collect(Collectors.toSet());
    Tasks tasks = new Tasks(members.getFirst()::api);
    Waiting.awaitTrue(
        "the members " + members,
        Waiting.LIMIT,
        () -> {
          JsonNode status =
              tasks.run(TaskOrder.running(COMPONENT, "raft.status").on(members.getFirst()));
          return Set.copyOf(status.path("members").findValuesAsText("node")).equals(expected);
        });
  }

  private JsonNode status() {
    return fleet.tasks().run(TaskOrder.running(COMPONENT, "raft.status"));
  }
}
