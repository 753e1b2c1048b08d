package io.mycelium.distribution.peer;

import io.mycelium.distribution.swarm.SourceTurns;
import java.time.Duration;

/**
 * Limits of a {@link PeerServer}.
 *
 * @param maxConnections how many connections with a ticket are served at once
 * @param maxStrangers how many more have shown no ticket yet; the next one takes the place of the
 *     oldest from the network address that has the most, of which a few are spared if they are many
 * @param maxGuests the most clients of one bundle that is still downloading; others are refused
 * @param maxGuestsOfWhole the most clients of one complete bundle; as many as share its first
 *     chunks, since each of them must reach this node in its turn
 * @param maxOfOneAsker how many bundles one node gets at once
 * @param maxAsksPerChunk how many requests, on average per chunk of the bundle, one connection has
 * @param maxAhead how many requests of one connection may wait
 * @param helloTimeout how long the first frame may take
 * @param idleTimeout how long a connection may be idle in both directions
 * @param sendTimeout how long one answer may take, besides the next limit
 * @param minBytesPerSecond the rate below which a reader is cut; all guests may share a slow link
 * @param maxBytesPerSecond the rate limit for all clients together; 0 for no limit
 */
public record PeerLimits(
    int maxConnections,
    int maxStrangers,
    int maxGuests,
    int maxGuestsOfWhole,
    int maxOfOneAsker,
    int maxAsksPerChunk,
    int maxAhead,
    Duration helloTimeout,
    Duration idleTimeout,
    Duration sendTimeout,
    long minBytesPerSecond,
    long maxBytesPerSecond) {
  /** For a node among some hundred others. */
  public static PeerLimits defaults() {
    return new PeerLimits(
        64,
        64,
        14,
        SourceTurns.BRINGERS,
        16,
        4,
        256,
        Duration.ofSeconds(5),
        Duration.ofSeconds(60),
        Duration.ofSeconds(10),
        4 << 10,
        0);
  }

  /** The same with another cap; 0 for none. */
  public PeerLimits withMaxBytesPerSecond(long cap) {
    return new PeerLimits(
        maxConnections,
        maxStrangers,
        maxGuests,
        maxGuestsOfWhole,
        maxOfOneAsker,
        maxAsksPerChunk,
        maxAhead,
        helloTimeout,
        idleTimeout,
        sendTimeout,
        minBytesPerSecond,
        cap);
  }
}
