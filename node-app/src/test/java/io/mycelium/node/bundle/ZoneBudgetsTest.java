package io.mycelium.node.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ZoneBudgetsTest {
  private static final NodeId HERE = node("aa");
  private static final NodeId ELSEWHERE = node("bb");
  private static final NodeId UNHEARD = node("cc");

  private static NodeId node(String digits) {
    return new NodeId(digits.repeat(NodeId.LENGTH / 2));
  }

  private static int nodes(NodeId... members) {
    Map<NodeId, String> zones = Map.of(HERE, "attic", ELSEWHERE, "cellar");
    return ZoneBudgets.nodesIn(
        "attic", Set.of(members), node -> Optional.ofNullable(zones.get(node)));
  }

  @Test
  void nodes_whoShareABudget_areThoseOfTheZoneAndThoseOfWhomNothingWasHeard() {
    assertThat(nodes(HERE, ELSEWHERE)).isEqualTo(1);
    assertThat(nodes(HERE, ELSEWHERE, UNHEARD)).isEqualTo(2);
    assertThat(nodes()).as("before this node is a member").isEqualTo(1);
  }
}
