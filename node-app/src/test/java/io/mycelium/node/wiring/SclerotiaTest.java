package io.mycelium.node.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SclerotiaTest {
  private static NodeId node(String digit) {
    return new NodeId(digit.repeat(64));
  }

  @Test
  void sources_areNoneForASclerotium_andAllForAnotherMember() {
    List<NodeId> all = List.of(node("1"), node("2"), node("3"));

    assertThat(Sclerotia.sources(all, node("2"))).isEmpty();
    assertThat(Sclerotia.sources(all, node("4"))).containsExactlyInAnyOrderElementsOf(all);
  }
}
