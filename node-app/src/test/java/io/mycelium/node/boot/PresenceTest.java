package io.mycelium.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.mycelium.api.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PresenceTest {
  private static final NodeId OTHER = new NodeId("c".repeat(NodeId.LENGTH));

  private Instant now = Instant.EPOCH;
  private final Set<NodeId> members = new HashSet<>();
  private final Presence presence = new Presence(() -> now, () -> members);

  private long uptimeAfter(long seconds) {
    now = now.plusSeconds(seconds);
    return presence.uptime().toSeconds();
  }

  @Test
  void uptime_afterAFreeze_beginsAgain() {
    assertThat(uptimeAfter(4)).isEqualTo(4);
    assertThat(uptimeAfter(4)).isEqualTo(8);
    assertThat(uptimeAfter(60)).isZero();
    assertThat(uptimeAfter(1)).isEqualTo(1);
  }

  @Test
  void uptime_afterAStartOrAFreeze_isThatOfTheMembersThatRanMeanwhile() {
    presence.askOthers(Stream.of(OTHER), _ -> Optional.empty());
    assertThat(uptimeAfter(1)).isEqualTo(1);
    presence.askOthers(Stream.of(OTHER), _ -> Optional.of(Duration.ofSeconds(500)));
    assertThat(uptimeAfter(1)).isEqualTo(501);
    presence.askOthers(Stream.of(OTHER), _ -> fail("it has its answer"));

    assertThat(uptimeAfter(60)).isZero();
    presence.askOthers(Stream.of(OTHER), _ -> Optional.of(Duration.ofSeconds(561)));
    assertThat(uptimeAfter(1)).isEqualTo(562);
  }

  @Test
  void answer_fromBeforeAFreeze_doesNotCount() {
    presence.askOthers(
        Stream.of(OTHER),
        _ -> {
          now = now.plusSeconds(60);
          return Optional.of(Duration.ofSeconds(500));
        });

    assertThat(uptimeAfter(1)).isEqualTo(1);
  }

  @Test
  void uptime_afterTheClockIsSetBack_isNotNegative() {
    assertThat(uptimeAfter(-3_600)).isZero();
  }

  @Test
  void member_thatHasCrashed_isNotTakenForAWorker() {
    NodeId crashed = new NodeId("a".repeat(NodeId.LENGTH));
    members.add(crashed);
    presence.observe();
    members.clear();

    assertThat(presence.wasMember(crashed)).isTrue();
    assertThat(presence.wasMember(new NodeId("b".repeat(NodeId.LENGTH)))).isFalse();
  }
}
