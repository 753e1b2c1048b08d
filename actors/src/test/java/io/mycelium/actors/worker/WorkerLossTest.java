package io.mycelium.actors.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.Membership.ClusterMember;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The exact conditions under which a worker keeps its lease, or counts as lost. */
final class WorkerLossTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  /** The monotonic clock has an arbitrary origin, which may be negative. */
  private static final long START = -1_000 * SECOND;

  private static final Duration LEASE = Duration.ofSeconds(13);
  private static final NodeId WORKER = node(8);
  private static final NodeId OTHER = node(9);
  private static final ClusterMember MEMBER = new ClusterMember(node(1), 1);
  private static final ClusterMember LEAVING = new ClusterMember(node(2), 2);

  private final LeaseGrants grants = new LeaseGrants(LEASE);
  private final LossRounds rounds = new LossRounds(grants);
  private long now = START;

  private static NodeId node(int number) {
    return new NodeId("%064x".formatted(number));
  }

  /** Begins rounds that nobody answers for longer than the silence, and returns the last one. */
  private long suspect(NodeId worker, Set<ClusterMember> members) {
    for (long second = 0; second < grants.silence().toSeconds(); second++) {
      var _ = rounds.begin(members, Map.of(worker, 1L), now);
      now += SECOND;
    }
    return rounds.begin(members, Map.of(worker, 1L), now).orElseThrow();
  }

  @Test
  void lease_isRenewedFromTheSendingOfAPing_andNotShortenedByAnOlderOne() {
    WorkerLease lease = new WorkerLease(LEASE, START);
    lease.answered(START + 5 * SECOND, START + 6 * SECOND);
    lease.answered(START + 2 * SECOND, START + 7 * SECOND);

    assertThat(lease.contactNanos()).isEqualTo(START + 5 * SECOND);
    assertThat(lease.hasExpired(START + 18 * SECOND - 1)).isFalse();
    assertThat(lease.hasExpired(START + 18 * SECOND)).isTrue();
  }

  @Test
  void grant_toOneIncarnation_coversOnlyThatOne_untilTheSilenceIsOver() {
    grants.granted(WORKER, 1, START);
    long over = START + grants.silence().toNanos();

    assertThat(grants.silent(Map.of(WORKER, 2L), START)).containsExactly(WORKER);
    assertThat(grants.silent(Map.of(WORKER, 1L), over - 1)).isEmpty();
    assertThat(grants.silent(Map.of(WORKER, 1L), over)).containsExactly(WORKER);
  }

  @Test
  void round_afterAMemberLeftWithoutAnswering_doesNotWaitForIt() {
    suspect(WORKER, Set.of(MEMBER, LEAVING));
    long round = suspect(WORKER, Set.of(MEMBER));

    assertThat(rounds.answered(round, MEMBER, Set.of(WORKER), now)).containsOnlyKeys(WORKER);
  }

  @Test
  void worker_thatOnlyAnEarlierRoundSuspected_isNotLost() {
    suspect(WORKER, Set.of(MEMBER));
    long round = suspect(OTHER, Set.of(MEMBER));

    assertThat(rounds.answered(round, MEMBER, Set.of(WORKER, OTHER), now)).containsOnlyKeys(OTHER);
  }

  @Test
  void ephemeralWorker_thatHasJustJoined_getsItsTimeToStart_whateverTheClockReads() {
    EphemeralWorkers rules = new EphemeralWorkers();
    Map<NodeId, Duration> limits = Map.of(WORKER, LEASE);

    assertThat(rules.vanished(limits, List.of(), -START)).isEmpty();
    assertThat(rules.vanished(limits, List.of(), -START + LEASE.toNanos())).isEmpty();
  }

  @Test
  void ephemeralWorker_thatHasJustBeenLost_isNotRemoved_whateverTheClockReads() {
    FleetReply.NodeLine lost =
        new FleetReply.NodeLine(WORKER, 1, NodeKind.RHIZOMORPH, 0, FleetState.Standing.LOST, true);

    assertThat(new EphemeralWorkers().vanished(Map.of(WORKER, LEASE), List.of(lost), -START))
        .isEmpty();
  }
}
