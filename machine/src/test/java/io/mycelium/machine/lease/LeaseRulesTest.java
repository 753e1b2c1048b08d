package io.mycelium.machine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.cluster.ClusterProfile;
import io.mycelium.runtime.confinement.NodeLease;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseRulesTest {
  private static int lastMajority(Integer... contacts) {
    return LeaseRules.lastMajority(List.of(contacts), Comparator.<Integer>naturalOrder());
  }

  @Test
  void lastMajority_isTheOldestContactThatAMajorityNeeds() {
    assertThat(lastMajority(9)).isEqualTo(9);
    assertThat(lastMajority(1, 9, 8)).isEqualTo(8);
    assertThat(lastMajority(2, 9, 1)).isEqualTo(2);
    assertThat(lastMajority(9, 8, 3, 2, 1)).isEqualTo(3);
  }

  @Test
  void lastMajority_ofHalfTheMembers_needsTheLowestAddress() {
    assertThat(lastMajority(9, 1)).isEqualTo(9);
    assertThat(lastMajority(1, 9)).isEqualTo(1);
    assertThat(lastMajority(8, 1, 9, 2)).isEqualTo(8);
    assertThat(lastMajority(2, 1, 9, 8)).isEqualTo(2);
    assertThat(lastMajority(1, 7, 9, 8)).isEqualTo(7);
  }

  @Test
  void length_endsTwoSecondsBeforeASilentMemberCanBeRemoved() {
    assertThat(LeaseRules.length(ClusterProfile.LOCAL.member("127.0.0.1", 0, "a")))
        .isEqualTo(Duration.ofSeconds(10));
    assertThat(LeaseRules.length(ClusterProfile.WAN.member("127.0.0.1", 0, "a")))
        .isEqualTo(Duration.ofSeconds(28));
  }

  @Test
  void storedLease_isKept_onlyIfItEndsALittleSooner_andNoAttemptContinues() {
    var attempt = new NodeLease.Continuing(new TaskId("t"), 1, new ComponentId("vm"), 1, 0);

    assertThat(LeaseRules.standsFor(lease(5_000), lease(5_750))).isTrue();
    assertThat(LeaseRules.standsFor(lease(5_000), lease(6_000))).isFalse();
    assertThat(LeaseRules.standsFor(lease(5_000), lease(4_990))).isFalse();
    assertThat(LeaseRules.standsFor(lease(5_000), lease(5_000, attempt))).isFalse();
    assertThat(LeaseRules.standsFor(lease(5_000, attempt), lease(5_000))).isFalse();
  }

  private static NodeLease lease(long untilMs, NodeLease.Continuing... continuing) {
    return new NodeLease("node", 1, untilMs * 1_000_000, List.of(continuing));
  }

  @Test
  void ofWorker_endsBeforeALeaseOnASlotCan() {
    Duration slot = Duration.ofSeconds(30);

    assertThat(LeaseRules.ofWorker(Duration.ofSeconds(13), slot)).hasSeconds(13);
    assertThat(LeaseRules.ofWorker(Duration.ofSeconds(28), slot)).hasSeconds(18);
  }
}
