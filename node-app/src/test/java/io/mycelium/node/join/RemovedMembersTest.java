package io.mycelium.node.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.api.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RemovedMembersTest {
  private final List<NodeId> revoked = new ArrayList<>();
  private final List<FleetReply.NodeLine> lines = new ArrayList<>();
  private final Set<String> named = new HashSet<>();
  private final List<NodeId> released = new ArrayList<>();
  private final RemovedMembers members =
      new RemovedMembers(
          new RemovedMembers.Ports(
              () -> revoked,
              () -> lines,
              () -> named,
              released::add,
              node -> lines.removeIf(line -> line.node().equals(node))));

  private NodeId listed(FleetState.Standing standing) {
    NodeId node = new NodeId("%064x".formatted(lines.size()));
    lines.add(new FleetReply.NodeLine(node, 1, NodeKind.RHIZOMORPH, 0, standing));
    return node;
  }

  @Test
  void sweep_forgetsOnlyRevokedMembersThatHaveEnded() {
    NodeId replaced = listed(FleetState.Standing.MOURNED);
    NodeId off = listed(FleetState.Standing.MOURNED);
    NodeId ending = listed(FleetState.Standing.LOST);
    revoked.addAll(List.of(replaced, ending));

    members.sweep();

    assertThat(lines).extracting(FleetReply.NodeLine::node).containsExactly(off, ending);
    assertThat(released).containsExactly(replaced);
  }

  @Test
  void sweep_keepsTheLatestWithNamesListed_andReleasesAllPortsOnce() {
    for (int i = 0; i < RemovedMembers.MAX_LISTED + 2; i++) {
      revoked.add(listed(FleetState.Standing.MOURNED));
      named.add(revoked.getLast().value());
    }

    members.sweep();
    members.sweep();

    assertThat(lines)
        .extracting(FleetReply.NodeLine::node)
        .isEqualTo(revoked.subList(2, revoked.size()));
    assertThat(released).isEqualTo(revoked);
  }
}
