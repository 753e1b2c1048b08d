package io.mycelium.node.api.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.List;
import org.junit.jupiter.api.Test;

class SecondCopyTest {
  private static NodeId node(int number) {
    return new NodeId("%064x".formatted(number));
  }

  @Test
  void candidates_areEntitled_andOrderedByHoldingThenRoomThenZone() {
    List<CopyPlan.Place> others =
        List.of(
            new CopyPlan.Place(node(1), "b", false, true, true),
            new CopyPlan.Place(node(2), "b", true, false, false),
            new CopyPlan.Place(node(3), "a", true, false, true),
            new CopyPlan.Place(node(4), "b", true, false, true),
            new CopyPlan.Place(node(5), "a", true, true, false));

    assertThat(SecondCopy.candidates(others, "a", Digest.of(new byte[1])))
        .containsExactly(node(5), node(4), node(3), node(2));
  }
}
