package io.mycelium.storage.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.NodeId;
import io.mycelium.support.Fields;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeersTest {
  private static final NodeId NODE = new NodeId("2".repeat(NodeId.LENGTH));

  @Test
  void peer_ofTheFirstVersion_isRefusedWithItsNodeAndTheRemedy() {
    assertThat(Peers.generation(NODE, Fields.of(Map.of("epoch", 1L, "generation", 0L)))).isZero();
    assertThatThrownBy(() -> Peers.generation(NODE, Fields.of(Map.of("epoch", 1L))))
        .hasMessageContainingAll(NODE.toString(), "keeps no labels", "update it there");
  }
}
