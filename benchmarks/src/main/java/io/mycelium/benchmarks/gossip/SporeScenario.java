package io.mycelium.benchmarks.gossip;

import java.time.Duration;

/**
 * The parameters of a simulation of spores.
 *
 * @param nodes how many there are
 * @param gossipInterval how often a node compares its values with another one
 * @param notifyInterval how often a replicator announces changes to its node
 * @param pushed whether a spore goes to all nodes at once, as nodes send it, or by gossip alone
 * @param seed the random seed; the same seed gives the same figures
 */
public record SporeScenario(
    int nodes, Duration gossipInterval, Duration notifyInterval, boolean pushed, long seed) {
  /** So that simulated nodes can have an address each, and fit into memory. */
  public static final int MAX_NODES = 10_000;

  /** Refuses parameters that can't be simulated. */
  public SporeScenario {
    if (nodes < 2 || nodes > MAX_NODES) {
      throw new IllegalArgumentException(
          "spores can't be simulated for %d nodes, allowed are 2 to %d"
              .formatted(nodes, MAX_NODES));
    }
    if (!gossipInterval.isPositive() || !notifyInterval.isPositive()) {
      throw new IllegalArgumentException(
          "gossip each %s, told each %s: both must take time"
              .formatted(gossipInterval, notifyInterval));
    }
  }
}
