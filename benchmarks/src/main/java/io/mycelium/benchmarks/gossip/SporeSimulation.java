package io.mycelium.benchmarks.gossip;

import io.mycelium.actors.spore.HeadRegister;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.PublishPace;
import io.mycelium.actors.spore.ReplicatorWire;
import io.mycelium.distribution.Digest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Spores in virtual time: nothing happens for some minutes, and then one node after the other has
 * news. Cards and heads, how they merge, how often they are written and their bytes are the real
 * ones.
 */
public final class SporeSimulation {
  private static final Duration IDLE = PublishPace.DEFAULT.longest();
  private static final int NEWS = 20;
  private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(10).toNanos();
  private static final String HEAD = "mycelium-release-head";

  private SporeSimulation() {}

  /** The gossiped data that can change. */
  interface Spores {
    SimulatedGossip<?> gossip();

    /**
     * Changes the data on one node, and returns the time until nearly all nodes have the change.
     */
    Duration spread(int number);
  }

  /** The cards of a colony. */
  public static SporeFigures cards(SporeScenario scenario) {
    SplittableRandom random = new SplittableRandom(scenario.seed());
    try (ReplicatorWire wire = new ReplicatorWire()) {
      return measure(new SimulatedCards(scenario, random, wire), random);
    }
  }

  /** The highest head of the release log, among nodes of many colonies that tell only that. */
  public static SporeFigures heads(SporeScenario scenario) {
    SplittableRandom random = new SplittableRandom(scenario.seed());
    try (ReplicatorWire wire = new ReplicatorWire()) {
      SimulatedGossip<HeadRegister> gossip =
          new SimulatedGossip<>(scenario, random, wire, Map.of(HEAD, HeadRegister.of(head(0))));
      return measure(new Heads(gossip, random), random);
    }
  }

  private record Heads(SimulatedGossip<HeadRegister> gossip, SplittableRandom random)
      implements Spores {
    @Override
    public Duration spread(int number) {
      LogHead news = head(number);
      gossip.write(gossip.anyNode(random), HEAD, HeadRegister.of(news));
      return gossip.await(HEAD, heard -> heard.head().filter(news::equals).isPresent());
    }
  }

  private static SporeFigures measure(Spores spores, SplittableRandom random) {
    SimulatedGossip<?> gossip = spores.gossip();
    gossip.run(IDLE);
    double idle = (double) gossip.sentBytes() / gossip.nodes() / IDLE.toSeconds();
    Duration slowest = Duration.ZERO;
    for (int number = 1; number <= NEWS; number++) {
      gossip.run(Duration.ofNanos(random.nextLong(MAX_PAUSE_NANOS)));
      Duration taken = spores.spread(number);
      slowest = taken.compareTo(slowest) > 0 ? taken : slowest;
    }
    return new SporeFigures(slowest, idle);
  }

  /** A log of so many statements. */
  static LogHead head(int size) {
    return new LogHead(size, root(size));
  }

  /** The root of some bundle or tree. */
  static Digest root(int number) {
    return Digest.of(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
  }
}
