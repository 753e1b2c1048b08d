package io.mycelium.node.api.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class EntityWakerTest {
  @Test
  void name_isWokenByOneOrTwoNodesEachRound_andInTurnByAll() {
    Set<NodeId> nodes =
        IntStream.range(0, 10)
            .mapToObj(i -> new NodeId(Integer.toString(i).repeat(64)))
            .collect(Collectors.toSet());
    Set<NodeId> all = new HashSet<>();
    for (int round : IntStream.range(0, 10).toArray()) {
      List<NodeId> waking =
          nodes.stream()
              .filter(node -> EntityWaker.share(node, nodes, round).test("nightly"))
              .toList();
      assertThat(waking).hasSizeBetween(1, 2);
      all.addAll(waking);
    }
    assertThat(all).isEqualTo(nodes);
  }
}
