package io.mycelium.distribution.swarm;

import java.time.Duration;

/**
 * Limits of a {@link TransferScheduler}.
 *
 * @param maxNeighbours how many peers of the own zone are used at once; one of another zone may
 *     come on top
 * @param maxWindow how many chunks one source may be asked for at once
 * @param maxWindowBytes how many bytes one source may be asked for at once, if that is more than
 *     two chunks
 * @param openTimeout how long a peer may take to report its chunks, and how long a trusted source
 *     that has not answered keeps the next one waiting
 * @param trustedOpenTimeout how long a trusted source may take, for example a cold cache
 * @param chunkTimeout how long a source may take for a chunk, besides the next limit
 * @param minBytesPerSecond the rate below which a source is dropped
 * @param maxPatience the largest factor on a source's timeout, which doubles each time that it
 *     expires, since the source may share a slow link with many clients
 * @param peersBytesPerSecond the combined rate of peers below which even the chunks that they offer
 *     are fetched from outside
 * @param trustedAfter how long trusted sources wait: for peers that are being opened or give too
 *     little, for the node whose turn it is to bring a chunk into the zone, and for a chunk that is
 *     overdue elsewhere
 * @param trustedKnownFor how long a trusted source's measured rate stays valid, in addition to the
 *     transfer's age at the measurement
 * @param hedgeAfter how long a chunk must be on its way before an idle source is asked as well
 * @param renewEvery how often a peer that gave little makes room for one that was not tried
 * @param starvedAfter how long a transfer waits for incomplete peers to get what is missing
 * @param stalledAfter how long a transfer continues without a new chunk, even if its sources report
 *     that they are busy; longer than all tries for the longest chunk take
 * @param trustedRetries how often a trusted source that failed is opened again without giving a
 *     chunk
 */
public record TransferLimits(
    int maxNeighbours,
    int maxWindow,
    long maxWindowBytes,
    Duration openTimeout,
    Duration trustedOpenTimeout,
    Duration chunkTimeout,
    long minBytesPerSecond,
    int maxPatience,
    long peersBytesPerSecond,
    Duration trustedAfter,
    Duration trustedKnownFor,
    Duration hedgeAfter,
    Duration renewEvery,
    Duration starvedAfter,
    Duration stalledAfter,
    int trustedRetries) {
  /** For local networks. */
  public static TransferLimits defaults() {
    return new TransferLimits(
        12,
        32,
        16 << 20,
        Duration.ofSeconds(5),
        Duration.ofSeconds(45),
        Duration.ofSeconds(10),
        64 << 10,
        8,
        1 << 20,
        Duration.ofSeconds(2),
        Duration.ofMinutes(1),
        Duration.ofMillis(300),
        Duration.ofSeconds(5),
        Duration.ofSeconds(15),
        Duration.ofMinutes(20),
        2);
  }
}
