package io.mycelium.node.api.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.peer.PeerEndpoint;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.node.api.release.OrdersOfSeveral;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class LastCopiesTest extends OrdersOfSeveral {
  private static final NodeId FOUNDER = new NodeId("aa".repeat(32));
  private static final NodeId OTHER = new NodeId("bb".repeat(32));
  private static final NodeId WORKER = new NodeId("cc".repeat(32));

  private final Map<NodeId, Set<Digest>> running = new HashMap<>();

  private Map<String, Object> lastOnTheFounder(boolean secondAuthority) {
    return lastOn(FOUNDER, secondAuthority);
  }

  private Map<String, Object> lastOn(NodeId asked, boolean secondAuthority) {
    return new LastCopies(
            () ->
                List.of(
                    member(FOUNDER, true),
                    member(OTHER, secondAuthority),
                    new FleetMember("worker-1", WORKER.value(), "", "", false, false, true, "")),
            running::keySet,
            () -> log,
            node ->
                running.containsKey(node)
                    ? CompletableFuture.completedStage(
                        PeerEndpoint.Inventory.of(running.getOrDefault(node, Set.of())))
                    : CompletableFuture.failedStage(new TimeoutException()),
            _ -> 0)
        .of(asked)
        .facts();
  }

  private static FleetMember member(NodeId id, boolean authority) {
    return new FleetMember(id.shortForm(), id.value(), "", "", authority, false);
  }

  @Test
  void key_isTheLast_unlessAnotherMachineThatRunsHasIt() {
    assertThat(lastOnTheFounder(true)).containsEntry("authority-key", true);
    running.put(OTHER, Set.of());
    assertThat(lastOnTheFounder(false)).containsEntry("authority-key", true);
    assertThat(lastOnTheFounder(true)).containsEntry("authority-key", false);
  }

  @Test
  void bundle_isTheLast_ifTheNodeMayHaveItAndNoOtherDoes() throws IOException {
    Path key = person("ada");
    onFleet("release", "delegate", "acme.hello", temp.resolve("ada.pub"));
    onFleet("release", "publish", bundleOf(key), "--key", key);
    Set<Digest> bundle =
        Set.of(log.releases(new ComponentId("acme.hello")).getFirst().verified().manifest().root());
    running.put(OTHER, Set.of());

    assertThat(lastOnTheFounder(true)).containsEntry("bundles", List.of("acme.hello@1.0.0"));
    assertThat(lastOn(WORKER, true)).containsEntry("bundles", List.of());
    running.put(FOUNDER, Set.of());
    assertThat(lastOnTheFounder(true)).containsEntry("bundles", List.of());
    running.put(FOUNDER, bundle);
    assertThat(lastOnTheFounder(true)).containsEntry("bundles", List.of("acme.hello@1.0.0"));
    running.put(OTHER, bundle);
    assertThat(lastOnTheFounder(true)).containsEntry("bundles", List.of());
  }
}
