package io.mycelium.testbed;

import static io.mycelium.testbed.FaultKind.BLOCK_PORT;
import static io.mycelium.testbed.FaultKind.FREEZE_HOST;
import static io.mycelium.testbed.FaultKind.FREEZE_NODE;
import static io.mycelium.testbed.FaultKind.KILL_NODE;
import static io.mycelium.testbed.FaultKind.ONE_WAY_PARTITION;
import static io.mycelium.testbed.FaultKind.PACKET_LOSS;
import static io.mycelium.testbed.FaultKind.PARTITION;
import static io.mycelium.testbed.FaultKind.POWER_OFF;
import static io.mycelium.testbed.FaultKind.STORE_AWAY;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Injects faults into a fleet of at least three hosts, in rounds. After each round the faults are
 * undone, and the fleet must recover by itself. The seed decides kinds, victims and durations, but
 * not the timing inside the fleet.
 */
public final class RandomFaults {
  /** Durations range from well below the time that the cluster takes to remove a node to above. */
  private static final int MIN_SECONDS = 3;

  private static final int MAX_SECONDS = 25;

  /** The kinds that need no {@linkplain HostFleet#lasting lasting} fleet. */
  static final List<FaultKind> FOR_ANY_FLEET = List.copyOf(EnumSet.range(KILL_NODE, STORE_AWAY));

  /** The kinds that can take a node out of the cluster. */
  private static final EnumSet<FaultKind> REMOVING =
      EnumSet.of(
          KILL_NODE,
          FREEZE_NODE,
          FREEZE_HOST,
          POWER_OFF,
          PARTITION,
          ONE_WAY_PARTITION,
          BLOCK_PORT,
          PACKET_LOSS);

  /** The kinds that only {@link #strikingTheStore} uses. */
  private static final List<FaultKind> OF_THE_STORE =
      List.of(FaultKind.STORE_POWER_OFF, FaultKind.STORE_FULL_DISK);

  /**
   * Faults that are in force together.
   *
   * @param order the positions of the fleet's nodes; the faults strike the first two of them in
   *     turn
   */
  public record Round(List<FaultKind> kinds, List<Integer> order, Duration time) {
    /** Copies the lists. */
    public Round {
      kinds = List.copyOf(kinds);
      order = List.copyOf(order);
    }
  }

  /** A completed round, including recovery; {@code fired} lists the faults that took effect. */
  public record Done(Round round, List<FaultKind> fired, Instant from, Instant until) {}

  private RandomFaults() {}

  /**
   * Draws rounds of one or two, with this many faults in all. Each kind that any fleet can have
   * comes once before any comes again.
   */
  public static List<Round> plan(long seed, int faults, int nodes) {
    SplittableRandom random = new SplittableRandom(seed);
    List<FaultKind> kinds = drawn(FOR_ANY_FLEET, faults, random);
    List<Round> rounds = new ArrayList<>();
    int drawn = 0;
    while (drawn < faults) {
      int next = Math.min(faults, drawn + (random.nextInt(3) == 0 ? 2 : 1));
      rounds.add(
          new Round(
              kinds.subList(drawn, next),
              shuffled(IntStream.range(0, nodes).boxed().toList(), random),
              Duration.ofSeconds(random.nextInt(MIN_SECONDS, MAX_SECONDS + 1))));
      drawn = next;
    }
    return rounds;
  }

  /**
   * Draws rounds of four faults, for a lasting fleet. No fault strikes the spared node. Only the
   * last of a round can remove its node, so the spared one keeps a majority.
   */
  public static List<Round> planSparing(long seed, int count, int nodes, int spared) {
    Network.requireRange("the number of nodes", nodes, 3, Integer.MAX_VALUE);
    Network.requireRange("the position of the spared node", spared, 0, nodes - 1L);
    SplittableRandom random = new SplittableRandom(seed);
    List<FaultKind> others =
        EnumSet.complementOf(REMOVING).stream()
            .filter(kind -> !OF_THE_STORE.contains(kind))
            .toList();
    List<Integer> victims = IntStream.range(0, nodes).filter(i -> i != spared).boxed().toList();
    List<Round> rounds = new ArrayList<>();
    for (FaultKind last : drawn(List.copyOf(REMOVING), count, random).subList(0, count)) {
      // Sorted, so that two clock steps strike different hosts, and the last victim has its warden.
      List<FaultKind> kinds = new ArrayList<>(shuffled(others, random).subList(0, 3));
      Collections.sort(kinds);
      kinds.add(last);
      List<Integer> order = shuffled(victims, random);
      order.add(spared);
      rounds.add(
          new Round(
              kinds, order, Duration.ofSeconds(random.nextInt(MIN_SECONDS, MAX_SECONDS + 1))));
    }
    return rounds;
  }

  /**
   * Changes a plan of {@link #planSparing}. Of each three rounds, the first cuts the power of the
   * store and the second fills its disk, in place of the third fault.
   */
  static List<Round> strikingTheStore(List<Round> plan) {
    List<Round> rounds = new ArrayList<>();
    for (Round round : plan) {
      List<FaultKind> kinds = new ArrayList<>(round.kinds());
      int turn = rounds.size() % (OF_THE_STORE.size() + 1);
      if (turn < OF_THE_STORE.size()) {
        // After the other faults of the store, which need its power.
        kinds.set(2, OF_THE_STORE.get(turn));
      }
      rounds.add(new Round(kinds, round.order(), round.time()));
    }
    return rounds;
  }

  private static List<FaultKind> drawn(List<FaultKind> from, int least, SplittableRandom random) {
    List<FaultKind> kinds = new ArrayList<>();
    while (kinds.size() < least) {
      kinds.addAll(shuffled(from, random));
    }
    return kinds;
  }

  private static <T> List<T> shuffled(List<T> items, SplittableRandom random) {
    List<T> copy = new ArrayList<>(items);
    Collections.shuffle(copy, random);
    return copy;
  }

  /** Runs the rounds, and reports the start of each to {@code progress}. */
  public static List<Done> run(HostFleet fleet, List<Round> rounds, Consumer<String> progress) {
    List<Done> done = new ArrayList<>();
    for (Round round : rounds) {
      progress.accept(
          "round %d of %d at %s: %s"
              .formatted(done.size() + 1, rounds.size(), InstantSource.system().instant(), round));
      done.add(run(fleet, round));
    }
    return done;
  }

  private static Done run(HostFleet fleet, Round round) {
    InstantSource clock = InstantSource.system();
    Instant from = clock.instant();
    List<HostNode> nodes = new ArrayList<>(round.order().stream().map(fleet.nodes()::get).toList());
    List<FaultKind> fired = new ArrayList<>();
    List<Runnable> undo = new ArrayList<>();
    for (FaultKind kind : round.kinds()) {
      FaultKind.Injected fault = kind.inject(fleet, nodes, (int) round.time().toSeconds());
      undo.addFirst(fault.undo());
      if (fault.hasFired().getAsBoolean()) {
        fired.add(kind);
      }
      Collections.swap(nodes, 0, 1);
    }
    Awaitility.await()
        .atMost(round.time().plus(Waiting.LIMIT))
        .until(() -> clock.instant().isAfter(from.plus(round.time())));
    undo.forEach(Runnable::run);
    fleet.heal();
    return new Done(round, fired, from, clock.instant());
  }

  /** How many faults of each kind had their effect. */
  public static Map<FaultKind, Integer> fired(List<Done> rounds) {
    Map<FaultKind, Integer> counts = new EnumMap<>(FaultKind.class);
    rounds.forEach(round -> round.fired().forEach(kind -> counts.merge(kind, 1, Integer::sum)));
    return counts;
  }
}
