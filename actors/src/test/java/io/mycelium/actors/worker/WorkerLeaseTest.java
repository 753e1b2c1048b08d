package io.mycelium.actors.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.fleet.Membership.ClusterMember;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The lease, the grants and the rounds together, in virtual time under seeded faults. */
class WorkerLeaseTest {
  private static final Duration LEASE = Duration.ofSeconds(13);
  private static final NodeId WORKER = new NodeId("f".repeat(64));
  private static final long MS = 1_000_000;
  private static final long SECOND = 1_000 * MS;

  /** One worker and three members. Messages are lost or late, and members are replaced. */
  private static final class Model {
    private record Step(long at, long order, Runnable action) {}

    private final SplittableRandom random;
    private final PriorityQueue<Step> steps =
        new PriorityQueue<>(Comparator.comparingLong(Step::at).thenComparingLong(Step::order));
    private final Map<ClusterMember, LeaseGrants> members = new LinkedHashMap<>();
    private final WorkerLease lease = new WorkerLease(LEASE, 0);
    private final LossRounds rounds = new LossRounds(new LeaseGrants(LEASE));
    private final double lossRate;
    private long now;
    private long order;
    private long uids;
    private long cutUntil;
    private long lostAt = -1;
    private boolean ranWhenLost;

    Model(long seed, double lossRate) {
      this.random = new SplittableRandom(seed);
      this.lossRate = lossRate;
      IntStream.range(0, 3).forEach(_ -> addMember());
      members.values().iterator().next().granted(WORKER, 1, 0);
    }

    private void addMember() {
      members.put(
          new ClusterMember(new NodeId("%064x".formatted(++uids)), uids), new LeaseGrants(LEASE));
    }

    private ClusterMember anyMember() {
      return List.copyOf(members.keySet()).get(random.nextInt(members.size()));
    }

    private void at(long time, Runnable action) {
      steps.add(new Step(time, order++, action));
    }

    private void send(Runnable arrival) {
      if (random.nextDouble() >= lossRate) {
        at(
            now
                + (random.nextDouble() < lossRate
                    ? random.nextLong(20 * SECOND)
                    : random.nextLong(50 * MS)),
            arrival);
      }
    }

    private void ping() {
      long sent = now;
      ClusterMember gateway = anyMember();
      if (!lease.hasExpired(now) && now >= cutUntil) {
        send(
            () -> {
              LeaseGrants grants = members.get(gateway);
              if (grants != null) {
                grants.granted(WORKER, 1, now);
                send(() -> lease.answered(sent, now));
              }
            });
      }
    }

    /** The supervisor's member suspects the worker all the time, as if its board were wrong. */
    private void beginRound() {
      Map<NodeId, Long> suspects = Map.of(WORKER, 1L);
      rounds
          .begin(Set.copyOf(members.keySet()), suspects, now)
          .ifPresent(
              round ->
                  members.forEach(
                      (member, grants) ->
                          send(() -> answer(round, member, grants.silent(suspects, now)))));
    }

    private void answer(long round, ClusterMember member, Set<NodeId> silent) {
      send(
          () -> {
            if (!rounds.answered(round, member, silent, now).isEmpty() && lostAt < 0) {
              lostAt = now;
              // A worker looks at its lease once a second.
              ranWhenLost = now - SECOND - lease.contactNanos() < LEASE.toNanos();
            }
          });
    }

    Model withFaults(int count, long seconds) {
      for (int i = 0; i < count; i++) {
        at(random.nextLong(seconds * SECOND), () -> cutUntil = now + random.nextLong(16 * SECOND));
        at(
            random.nextLong(seconds * SECOND),
            () -> {
              members.remove(anyMember());
              addMember();
            });
      }
      return this;
    }

    Model run(long seconds) {
      for (long second = 0; second < seconds; second++) {
        at(second * SECOND, this::ping);
        at(second * SECOND + 300 * MS, this::beginRound);
      }
      while (!steps.isEmpty()) {
        Step step = steps.remove();
        now = step.at();
        step.action().run();
      }
      return this;
    }
  }

  @Test
  void worker_underAnyFaults_hasStoppedBeforeItIsLost() {
    List<Model> runs =
        LongStream.range(0, 600)
            .mapToObj(seed -> new Model(seed, 0.1 * (seed % 4)).withFaults(4, 120).run(200))
            .toList();

    assertThat(IntStream.range(0, runs.size()).filter(seed -> runs.get(seed).ranWhenLost))
        .as("seeds")
        .isEmpty();
    assertThat(runs).filteredOn(run -> run.lostAt >= 0).hasSizeBetween(100, 550);
  }

  @Test
  void worker_thatIsCutOff_isLostSoonAfterItsLease() {
    Model model = new Model(1, 0);
    model.at(30 * SECOND - MS, () -> model.cutUntil = Long.MAX_VALUE);

    assertThat(model.run(60).lostAt).isBetween(45 * SECOND, 47 * SECOND);
  }

  @Test
  void lease_thatHasExpired_isNotRenewedByALateAnswer() {
    WorkerLease lease = new WorkerLease(LEASE, 0);

    lease.answered(12 * SECOND, 14 * SECOND);

    assertThat(lease.hasExpired(15 * SECOND)).isTrue();
  }

  @Test
  void lease_takesNoAnswerFromTheFuture() {
    WorkerLease lease = new WorkerLease(LEASE, 0);

    lease.answered(100 * SECOND, SECOND);

    assertThat(lease.hasExpired(13 * SECOND)).isTrue();
  }
}
