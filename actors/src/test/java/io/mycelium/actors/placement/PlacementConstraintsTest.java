package io.mycelium.actors.placement;

import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.fleetOf;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.task.Tasks;
import io.mycelium.actors.task.body.BodyDigest;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PlacementConstraintsTest {
  private static NetworkTask body(List<NodeId> notOn, String... capabilities) {
    return Tasks.search(
        Tasks.demanding(new Work.Requirements(0, null, null, notOn, List.of(capabilities))));
  }

  @Test
  void of_withExcludedNodes_usesOnlyTheOthers() {
    assertThat(Placement.of(TASK, body(List.of(node(1), node(3))), fleetOf(3), Set.of(node(2))))
        .isEqualTo(new Placement.Here(node(2), 1, List.of()));
    assertThat(Placement.of(TASK, body(List.of(node(1))), fleetOf(1), Set.of()))
        .isEqualTo(
            new Placement.Nowhere(
                List.of(new Placement.NotHere(node(1), "the task excludes this node")), List.of()));
  }

  @Test
  void of_withRequiredCapabilities_namesWhatEachNodeLacksUntilOneHasThem() {
    FleetView view = fleetOf(3);
    Capability gpu = new Capability("gpu", "");
    view.capabilities().put(node(1), List.of(gpu, new Capability("qemu", "install it")));
    view.capabilities().put(node(2), List.of(new Capability("qemu", "")));
    NetworkTask body = body(List.of(), "QEMU", "gpu");

    assertThat(((Placement.Nowhere) Placement.of(TASK, body, view, Set.of())).nodes())
        .extracting(Placement.NotHere::reason)
        .containsExactly(
            "lacks capability qemu (install it)",
            "lacks capability gpu (not a probed one: declare it in mycelium.capabilities)",
            "has not reported its capabilities yet");

    view.capabilities().put(node(3), List.of(gpu, new Capability("qemu", "")));
    assertThat(Placement.of(TASK, body, view.with(FleetView.Load.NONE), Set.of()))
        .isEqualTo(new Placement.Here(node(3), 1, List.of()));
  }

  @Test
  void digest_dependsOnTheConstraintsButNotOnTheirOrder() {
    Digest digest = BodyDigest.of(body(List.of(node(1), node(2)), "a", "b"));

    assertThat(digest)
        .isEqualTo(BodyDigest.of(body(List.of(node(2), node(1)), "b", "A", "a")))
        .isNotEqualTo(BodyDigest.of(body(List.of(node(1)), "a", "b")))
        .isNotEqualTo(BodyDigest.of(body(List.of(node(1), node(2)), "a")));
  }

  @Test
  void requirements_contradictoryOrMalformed_areRefused() {
    assertThatThrownBy(() -> new Work.Requirements(0, null, node(1), List.of(node(1)), List.of()))
        .hasMessageContaining("also excludes it");
    assertThatThrownBy(() -> body(List.of(), "two words")).hasMessageContaining("'two words'");
  }
}
