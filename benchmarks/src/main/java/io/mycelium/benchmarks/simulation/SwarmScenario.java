package io.mycelium.benchmarks.simulation;

import java.time.Duration;

/**
 * The parameters of a simulation: nodes that want the same bundle, and an origin that has it.
 *
 * @param nodes how many want it
 * @param zones how many zones they are spread over, evenly
 * @param bundle its shape
 * @param links the rates and latencies of the network
 * @param arrival the nodes start at random within this time
 * @param trouble the shares of faulty nodes
 * @param origin the first holder of the bundle
 * @param seed the random seed; the same seed gives the same swarm
 */
public record SwarmScenario(
    int nodes,
    int zones,
    Bundle bundle,
    Links links,
    Duration arrival,
    Trouble trouble,
    Origin origin,
    long seed) {
  /** The most nodes, so that the schedulers fit into 512 MB. */
  public static final int MAX_NODES = 20_000;

  /**
   * The shape of the bundle.
   *
   * @param chunks the number of chunks
   * @param chunkBytes how long each is
   */
  public record Bundle(int chunks, int chunkBytes) {
    long bytes() {
      return (long) chunks * chunkBytes;
    }
  }

  /**
   * The network.
   *
   * @param nodeBytesPerSecond the rate at which a node can send, and receive at the same time
   * @param sourceBytesPerSecond the rate at which the trusted source can send
   * @param latency one way between nodes of a zone
   * @param distantLatency one way between zones, and to the source
   */
  public record Links(
      long nodeBytesPerSecond,
      long sourceBytesPerSecond,
      Duration latency,
      Duration distantLatency) {}

  /**
   * The faulty nodes. They are not counted among those that should finish.
   *
   * @param liars the share that claims to have all chunks and sends other bytes
   * @param deaths the share that dies while it downloads, at a random moment
   */
  public record Trouble(double liars, double deaths) {}

  /** The first holder of the bundle. */
  public enum Origin {
    /** A trusted source. */
    SOURCE,
    /** A node of the first zone, and there is no trusted source. */
    NODE
  }

  /** Refuses parameters that can't be simulated. */
  public SwarmScenario {
    if (nodes < 1 || nodes > MAX_NODES || zones < 1 || zones > nodes) {
      throw new IllegalArgumentException(
          "%d nodes in %d zones: allowed are 1 to %d nodes and no more zones than nodes"
              .formatted(nodes, zones, MAX_NODES));
    }
  }

  /**
   * Honest nodes of one zone that start within 100 ms, 512 chunks of 1 MiB, 25 MB/s each way for
   * everybody: as much is wanted as can be sent, so that every idle moment shows.
   */
  public static SwarmScenario of(int nodes, long seed) {
    return new SwarmScenario(
        nodes,
        1,
        new Bundle(512, 1 << 20),
        new Links(25_000_000, 25_000_000, Duration.ofNanos(200_000), Duration.ofMillis(10)),
        Duration.ofMillis(100),
        new Trouble(0, 0),
        Origin.SOURCE,
        seed);
  }

  /** A copy with another number of zones. */
  public SwarmScenario withZones(int count) {
    return new SwarmScenario(nodes, count, bundle, links, arrival, trouble, origin, seed);
  }

  /** A copy with another bundle. */
  public SwarmScenario withBundle(Bundle other) {
    return new SwarmScenario(nodes, zones, other, links, arrival, trouble, origin, seed);
  }

  /** A copy with another network. */
  public SwarmScenario withLinks(Links other) {
    return new SwarmScenario(nodes, zones, bundle, other, arrival, trouble, origin, seed);
  }

  /** A copy with another spread of the starts. */
  public SwarmScenario withArrival(Duration within) {
    return new SwarmScenario(nodes, zones, bundle, links, within, trouble, origin, seed);
  }

  /** A copy with faulty nodes. */
  public SwarmScenario withTrouble(Trouble other) {
    return new SwarmScenario(nodes, zones, bundle, links, arrival, other, origin, seed);
  }

  /** A copy with another origin. */
  public SwarmScenario withOrigin(Origin other) {
    return new SwarmScenario(nodes, zones, bundle, links, arrival, trouble, other, seed);
  }

  /**
   * The shortest time in which any schedule could finish (Kumar and Ross, 2006): nobody receives
   * faster than the source sends or a node receives, and all that is received was sent by somebody.
   */
  public Duration fluidBound() {
    double source = links.sourceBytesPerSecond();
    double node = links.nodeBytesPerSecond();
    double seconds =
        Math.max(
            bundle.bytes() / Math.min(source, node),
            nodes * bundle.bytes() / (source + nodes * node));
    return Duration.ofNanos((long) (seconds * 1e9));
  }
}
