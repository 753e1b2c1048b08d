package io.mycelium.benchmarks.simulation;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.ContentLayout.Piece;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.swarm.SearchPace;
import io.mycelium.distribution.swarm.SourceTurns;
import io.mycelium.simulation.EventQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;

/** Runs one {@link SwarmScenario} in virtual time. */
public final class SwarmSimulation {
  /** How many nodes a search finds in the own zone, and in another one. */
  private static final int FOUND = 12;

  private static final int FOUND_ELSEWHERE = 2;

  /** How many it finds later, when it has neighbours. */
  private static final int FOUND_LATER = 3;

  /** The maximum age of the nodes' knowledge of each other. */
  private static final long STALE_NANOS = Duration.ofMillis(50).toNanos();

  private static final Duration LONGEST = Duration.ofHours(2);

  final SwarmScenario scenario;
  final ContentLayout layout;
  final EventQueue queue = new EventQueue();
  final SwarmTally tally = new SwarmTally();
  final Link.Sender source;
  private final RandomGenerator.SplittableGenerator random;
  private final Map<SourceId, Link.Sender> senders = new HashMap<>();
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final List<Zone> zones = new ArrayList<>();

  /** The nodes of a zone that want the bundle, and those among them that fetch from outside. */
  private static final class Zone {
    final List<SimulatedNode> wanting = new ArrayList<>();
    List<NodeId> bringers = List.of();
    long asOfNanos = -STALE_NANOS;
  }

  private record TrustedSource(SourceId sourceId, Uplink uplink, int zone) implements Link.Sender {
    @Override
    public SourceKind kindFor(int asker) {
      return SourceKind.TRUSTED;
    }

    @Override
    public boolean isLiar() {
      return false;
    }
  }

  private SwarmSimulation(SwarmScenario scenario) {
    this.scenario = scenario;
    this.random = new SplittableRandom(scenario.seed());
    Digest any = Digest.of(new byte[] {1});
    this.layout =
        ContentLayout.of(
            any,
            "simulated",
            Collections.nCopies(
                scenario.bundle().chunks(), new Piece(any, scenario.bundle().chunkBytes())));
    this.source =
        switch (scenario.origin()) {
          case SOURCE ->
              new TrustedSource(
                  new SourceId("source"),
                  uplink(scenario.links().sourceBytesPerSecond(), Integer.MAX_VALUE),
                  -1);
          case NODE -> SimulatedNode.withAll(id(), this);
        };
    senders.put(source.sourceId(), source);
    for (int zone = 0; zone < scenario.zones(); zone++) {
      zones.add(new Zone());
    }
    for (int i = 0; i < scenario.nodes(); i++) {
      boolean liar = i < scenario.nodes() * scenario.trouble().liars();
      SimulatedNode node = new SimulatedNode(id(), i % scenario.zones(), liar, this);
      nodes.add(node);
      senders.put(node.sourceId(), node);
    }
  }

  /** Runs until everybody is done. */
  public static SwarmFigures run(SwarmScenario scenario) {
    return run(scenario, percent -> {});
  }

  /**
   * Runs with progress reports, for swarms that take minutes to simulate.
   *
   * @param progress is told how many of 100 chunks have arrived, at each tenth
   */
  public static SwarmFigures run(SwarmScenario scenario, IntConsumer progress) {
    return new SwarmSimulation(scenario).run(progress);
  }

  private SwarmFigures run(IntConsumer progress) {
    int deaths = (int) (scenario.nodes() * scenario.trouble().deaths());
    for (int i = 0; i < nodes.size(); i++) {
      SimulatedNode node = nodes.get(i);
      long at = random.nextLong(scenario.arrival().toNanos() + 1);
      queue.at(at, () -> start(node));
      if (i >= nodes.size() - deaths) {
        queue.at(at + random.nextLong(scenario.fluidBound().toNanos()), node::die);
      }
    }
    long tenth = Math.max(1, (long) scenario.nodes() * scenario.bundle().chunks() / 10);
    long told = 0;
    while (queue.next(LONGEST.toNanos())) {
      if (tally.arrivedChunks() >= (told + 1) * tenth) {
        told++;
        progress.accept((int) (10 * told));
      }
    }
    return tally.figures(scenario, nodes, source.uplink().sentChunks(), queue.count());
  }

  private void start(SimulatedNode node) {
    zones.get(node.zone()).wanting.add(node);
    node.start(new SplittableRandom(random.nextLong()));
    search(node, 0);
  }

  private void search(SimulatedNode node, int times) {
    if (!node.isBusy()) {
      return;
    }
    // A node that has all of it may have been full before.
    node.learn(source);
    node.learnSeekers();
    Zone zone = zones.get(node.zone());
    find(node, zone, times < 2 ? FOUND : FOUND_LATER);
    if (zones.size() > 1) {
      int other = (node.zone() + 1 + random.nextInt(zones.size() - 1)) % zones.size();
      find(node, zones.get(other), FOUND_ELSEWHERE);
    }
    if (queue.now() - zone.asOfNanos >= STALE_NANOS) {
      zone.asOfNanos = queue.now();
      zone.bringers =
          SourceTurns.bringers(
              layout.root(),
              zone.wanting.stream().filter(SimulatedNode::isBusy).map(each -> each.id).toList());
    }
    node.learn(zone.bringers);
    long wait = SearchPace.after(times + 1).toNanos();
    queue.at(queue.now() + wait, () -> search(node, times + 1));
  }

  private void find(SimulatedNode node, Zone zone, int count) {
    for (int i = 0; i < count && !zone.wanting.isEmpty(); i++) {
      SimulatedNode other = zone.wanting.get(random.nextInt(zone.wanting.size()));
      if (other != node) {
        node.learn(other);
      }
    }
  }

  private NodeId id() {
    return new NodeId("%016x".formatted(random.nextLong()).repeat(4));
  }

  Uplink uplink(long bytesPerSecond, int places) {
    return new Uplink(queue, bytesPerSecond, places, scenario.bundle().chunkBytes());
  }

  Link.Sender sender(SourceId id) {
    return Objects.requireNonNull(senders.get(id));
  }

  long chunkNanos() {
    return 1_000_000_000L * scenario.bundle().chunkBytes() / scenario.links().nodeBytesPerSecond();
  }

  long latency(int zone, int other) {
    SwarmScenario.Links links = scenario.links();
    return (zone == other ? links.latency() : links.distantLatency()).toNanos();
  }
}
