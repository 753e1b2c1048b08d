package io.mycelium.testbed.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fault;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Host;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostFleetExtension;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.consensus.Linearizability.Call;
import io.mycelium.testbed.consensus.Linearizability.Effect;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The Raft group of three hosts that fail. */
@Tag("raft-hosts")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RaftHostsEndToEnd {
  private static final String COMPONENT = "advanced-consensus";
  private static final long SEED = 72;

  @RegisterExtension
  static final HostFleetExtension FLEET =
      HostFleetExtension.of(FleetPlan.aFleet().withNodes(3).publishing(COMPONENT, "1h"));

  private final HostFleet fleet = FLEET.fleet();
  private final List<HostNode> nodes = fleet.nodes();

  @Test
  @Order(1)
  void history_whenTheLeaderIsKilledAndThenCutOff_isLinearizable() throws IOException {
    Map<String, String> resident =
        Map.of(
            "name", "consensus", "component", COMPONENT, "operation", "serve", "on", "sclerotia");
    assertThat(nodes.getFirst().api().post("/v1/residents", resident).isDone()).isTrue();
    List<Call> history;
    try (RaftClients clients = new RaftClients(fleet, SEED)) {
      clients.awaitWrites(nodes);

      HostNode killed = leader("killing").kill();
      clients.awaitWrites(fleet.others(killed));
      clients.awaitWrites(nodes);

      HostNode cutOff = leader("cutting off");
      List<Host> rest = fleet.others(cutOff).stream().map(HostNode::host).toList();
      try (Fault _ = fleet.network().partition(List.of(cutOff.host()), rest)) {
        clients.awaitWrites(fleet.others(cutOff));
      }
      fleet.heal();
      clients.awaitWrites(nodes);
      history = clients.finish();
    }

    assertThat(Linearizability.violation(history)).isEmpty();
    assertThat(Linearizability.violation(withStaleRead(history))).isPresent();
    System.out.printf("seed %d: %d calls are linearizable%n", SEED, history.size());
  }

  @Test
  @Order(2)
  void write_whenAllHostsLosePower_isKept() {
    fleet
        .tasks()
        .run(TaskOrder.running(COMPONENT, "raft.put").with(Map.of("key", "k", "value", "kept")));

    nodes.stream().map(node -> node.host().powerOff()).toList().forEach(Fault::undo);
    fleet.heal();

    var _ = leader("after the power loss, the leader is");
    TaskOrder get = TaskOrder.running(COMPONENT, "raft.get").with(Map.of("key", "k"));
    assertThat(fleet.tasks().run(get).path("value").asText()).isEqualTo("kept");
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

  private HostNode leader(String step) {
    String id =
        Waiting.awaitPresent(
            "a leader",
            Waiting.LIMIT,
            () ->
                Optional.ofNullable(
                    fleet
                        .tasks()
                        .run(TaskOrder.running(COMPONENT, "raft.status"))
                        .path("leader")
                        .textValue()));
    System.out.println(step + " " + fleet.nodeOfId(id));
    return fleet.nodeOfId(id);
  }
}
