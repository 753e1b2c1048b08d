package io.mycelium.consensus.bft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A scenario in the manner of Twins (Bano et al., 2021). One of four members runs twice with the
 * same key, so it equivocates and forgets its lock by running unchanged code. The seed decides who
 * gets the proposals, votes and timeouts of each round, whose clock ticks, and who restarts.
 */
final class TwinsScenario {
  private static final int FAULTY_ROUNDS = 12;
  private static final int MAX_STEPS = 1500;
  private static final int INSTANCES = 5;

  private final long seed;
  private final SplittableRandom random;
  private final SimulatedGroup group;
  private final int twin;
  private int step;

  TwinsScenario(long seed, VotingRule rule) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    this.group = new SimulatedGroup(SimulatedGroup.epoch(4, SimulatedGroup.DIGESTS), rule);
    this.twin = random.nextInt(4);
    group.addTwinOf(twin);
  }

  /** Runs the faults and heals the network; returns whether correct members disagree. */
  boolean forks() {
    group.run(1);
    boolean catchesUp = random.nextInt(4) == 0;
    group.links =
        (from, to, message) ->
            group.signedRound(message) == 0
                ? catchesUp && !(message instanceof Value)
                : delivers(from, to, message);
    while (step++ < MAX_STEPS
        && group.instances.stream()
            .allMatch(each -> each.replica.status().round() <= FAULTY_ROUNDS)) {
      int chosen = random.nextInt(INSTANCES);
      SimulatedGroup.Instance instance = group.get(chosen);
      if (random.nextInt(200) == 0) {
        instance.restart();
      }
      instance.replica.tick(group.nowMs);
      if (random.nextInt(4) == 0) {
        var _ = instance.replica.submit(SimulatedGroup.value("step " + step));
      }
      group.settle(chosen);
    }
    group.links = (_, _, _) -> true;
    group.run(8);
    return isForked();
  }

  /** Checks that the healed group is live and agrees; returns whether it has convicted the twin. */
  boolean recovers() {
    group.order((twin + 1) % 4, "after the faults").verify(group.epoch);
    group.run(12);
    assertThat(isForked()).as("seed %d forks", seed).isFalse();
    assertThat(correct().map(each -> each.ledger().count()).distinct())
        .as("seed %d", seed)
        .hasSize(1);
    List<Ledger.Conviction> convictions = group.get((twin + 1) % 4).ledger().convictions();
    assertThat(convictions).as("seed %d", seed).allMatch(each -> each.proof().member() == twin);
    return !convictions.isEmpty();
  }

  private boolean delivers(int from, int to, Message message) {
    long kind = message instanceof Timeouts ? 2 + step / 100 : message instanceof Votes ? 1 : 0;
    SplittableRandom draw =
        new SplittableRandom((seed << 20) + (group.signedRound(message) << 10) + kind);
    int one = draw.nextInt(INSTANCES);
    int sides = draw.nextInt();
    int fault = draw.nextInt(10);
    if (message instanceof Timeouts) {
      return fault < 5 || (from != one && to != one);
    }
    return switch (fault) {
      case 0, 1 -> to != one;
      case 2, 3, 4 -> to == one || message instanceof Message.Proposal;
      case 5 -> (sides >> from & 1) == (sides >> to & 1);
      default -> true;
    };
  }

  private boolean isForked() {
    Map<Long, Set<Bytes>> blocks =
        correct()
            .flatMap(
                each ->
                    Stream.concat(
                        each.receipts.stream().map(receipt -> receipt.proof().header()),
                        Stream.of(each.replica.status().committed().header())))
            .collect(
                Collectors.groupingBy(
                    Header::height, Collectors.mapping(Header::id, Collectors.toSet())));
    return blocks.values().stream().anyMatch(ids -> ids.size() > 1);
  }

  private Stream<SimulatedGroup.Instance> correct() {
    return group.instances.stream().filter(each -> each.member != twin);
  }
}
