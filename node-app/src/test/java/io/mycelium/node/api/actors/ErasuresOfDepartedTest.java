package io.mycelium.node.api.actors;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.node.erasure.ErasureFollower;
import io.mycelium.node.log.RelayedLogs;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ErasuresOfDepartedTest {
  @Test
  void follower_waitsForAWorkerThatIsOff_butNotForARemovedOne() {
    NodeId off = new NodeId("a".repeat(NodeId.LENGTH));
    NodeId removed = new NodeId("b".repeat(NodeId.LENGTH));
    Erasure erasure = new Erasure(new TaskId("t"), true, 1, List.of(off, removed), List.of(), 0);
    ProblemStartsTest.Journal journal = new ProblemStartsTest.Journal();
    journal.write(
        Erasure.ENTITY,
        0,
        EventCodec.of(KeyValueEvent.class)
            .encode(
                new KeyValueEvent.Put(
                    Erasure.KEY, erasure.json().getBytes(StandardCharsets.UTF_8), 1)));
    List<NodeId> waiting = new ArrayList<>();
    ErasureFollower follower =
        new ErasureFollower(
            journal,
            _ -> List.of(),
            (_, _) -> {},
            RelayedLogs.Relay.NONE,
            Set::of,
            node -> waiting.add(node) && node.equals(removed));
    follower.run();
    waiting.clear();

    follower.run();

    assertThat(waiting).containsExactly(off);
  }
}
