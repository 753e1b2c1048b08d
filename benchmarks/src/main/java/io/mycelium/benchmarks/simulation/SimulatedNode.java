package io.mycelium.benchmarks.simulation;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.peer.PeerLimits;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.swarm.SourceTurns;
import io.mycelium.distribution.swarm.TransferEffect;
import io.mycelium.distribution.swarm.TransferFact;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.distribution.swarm.TransferScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A node that carries out its scheduler's decisions, and serves its chunks to others. */
final class SimulatedNode implements Link.Sender {
  private static final long TICK_NANOS = Duration.ofMillis(100).toNanos();

  /** How long announcements are gathered before they are sent, as by a server. */
  private static final long NEWS_NANOS = Duration.ofMillis(25).toNanos();

  private static final PeerLimits LIMITS = PeerLimits.defaults();

  final NodeId id;
  private final SourceId sourceId;
  private final int zone;
  private final boolean liar;
  private final SwarmSimulation swarm;
  private final Uplink uplink;
  private final List<Link> asked = new ArrayList<>();
  private final List<Link> askers = new ArrayList<>();
  private final Set<Link.Sender> seekers = new LinkedHashSet<>();
  private final BitSet chunks = new BitSet();
  private BitSet news = new BitSet();
  private @Nullable TransferScheduler scheduler;
  private long receivesUntil;
  private long startedAt;
  private long finishedAt = -1;
  private boolean dead;

  SimulatedNode(NodeId id, int zone, boolean liar, SwarmSimulation swarm) {
    this.id = id;
    this.sourceId = P2PClient.sourceId(id);
    this.zone = zone;
    this.liar = liar;
    this.swarm = swarm;
    this.uplink =
        swarm.uplink(swarm.scenario.links().nodeBytesPerSecond(), LIMITS.maxGuestsOfWhole());
  }

  /** A node that has the whole bundle from the start. */
  static SimulatedNode withAll(NodeId id, SwarmSimulation swarm) {
    SimulatedNode node = new SimulatedNode(id, 0, false, swarm);
    node.chunks.set(0, swarm.layout.chunkCount());
    return node;
  }

  @Override
  public SourceId sourceId() {
    return sourceId;
  }

  @Override
  public Uplink uplink() {
    return uplink;
  }

  @Override
  public int zone() {
    return zone;
  }

  @Override
  public SourceKind kindFor(int asker) {
    return asker == zone ? SourceKind.PEER : SourceKind.DISTANT_PEER;
  }

  @Override
  public boolean isLiar() {
    return liar;
  }

  boolean isDead() {
    return dead;
  }

  /** The duration of its download, or -1. */
  long took() {
    return finishedAt < 0 ? -1 : finishedAt - startedAt;
  }

  void start(SplittableRandom random) {
    if (liar) {
      chunks.set(0, swarm.layout.chunkCount());
      return;
    }
    startedAt = swarm.queue.now();
    scheduler =
        new TransferScheduler(
            swarm.layout,
            ChunkSet.all(swarm.layout.chunkCount()),
            TransferLimits.defaults(),
            random,
            startedAt);
    learn(swarm.source);
    tick();
  }

  private void tick() {
    if (isBusy()) {
      // As in a download, only trusted sources are heard of before a chunk is complete.
      asked.stream()
          .filter(link -> link.sender.kindFor(zone) == SourceKind.TRUSTED)
          .map(link -> new TransferFact.Receiving(link.sender.sourceId(), link.sentBytes()))
          .toList()
          .forEach(this::feed);
      feed(new TransferFact.Tick());
      swarm.queue.at(swarm.queue.now() + TICK_NANOS, this::tick);
    }
  }

  boolean isBusy() {
    return scheduler != null && !dead && finishedAt < 0;
  }

  void learn(Link.Sender other) {
    feed(new TransferFact.Offered(other.sourceId(), other.kindFor(zone)));
  }

  void learn(List<NodeId> bringers) {
    feed(
        new TransferFact.Turns(
            SourceTurns.of(swarm.layout.root(), bringers, id, swarm.layout.chunkCount())));
  }

  private void feed(TransferFact fact) {
    if (!isBusy()) {
      return;
    }
    for (TransferEffect effect : Objects.requireNonNull(scheduler).on(fact, swarm.queue.now())) {
      switch (effect) {
        case TransferEffect.Open(SourceId source) -> open(swarm.sender(source));
        case TransferEffect.Request(SourceId source, int chunk) -> link(source).ask(chunk);
        case TransferEffect.Withdraw(SourceId source, int chunk) -> link(source).withdraw(chunk);
        case TransferEffect.Cancel(SourceId source, String reason) -> close(link(source));
        case TransferEffect.Done done -> finishedAt = swarm.queue.now();
        case TransferEffect.Failed failed -> die();
      }
    }
  }

  // Each node has one id, so that thousands of nodes compare no texts.
  @SuppressWarnings("ReferenceEquality")
  private Link link(SourceId source) {
    for (Link link : asked) {
      if (link.sender.sourceId() == source) {
        return link;
      }
    }
    throw new IllegalStateException("no connection to " + source);
  }

  private void open(Link.Sender sender) {
    Link link = new Link(sender, this);
    asked.add(link);
    swarm.queue.at(
        swarm.queue.now() + 2 * swarm.latency(zone, sender.zone()),
        () -> {
          if (!link.isOpen()) {
            return;
          }
          TransferFact answer =
              sender instanceof SimulatedNode node
                  ? node.answer(link)
                  : new TransferFact.Ready(
                      sender.sourceId(), ChunkSet.all(swarm.layout.chunkCount()), false);
          feed(answer);
        });
  }

  /**
   * Learns of the nodes that have asked since: a node that wants a bundle will soon have some of
   * it.
   */
  void learnSeekers() {
    List<Link.Sender> met = List.copyOf(seekers);
    seekers.clear();
    met.forEach(this::learn);
  }

  private TransferFact answer(Link link) {
    seekers.add(link.asker);
    boolean whole = chunks.cardinality() == swarm.layout.chunkCount();
    if (dead || askers.size() >= (whole ? LIMITS.maxGuestsOfWhole() : LIMITS.maxGuests())) {
      return new TransferFact.Failed(sourceId, dead ? "it is dead" : "");
    }
    askers.add(link);
    return new TransferFact.Ready(sourceId, ChunkSet.of(swarm.layout.chunkCount(), chunks), false);
  }

  private void close(Link link) {
    link.close();
    asked.remove(link);
    if (link.sender instanceof SimulatedNode node) {
      node.askers.remove(link);
    }
  }

  /** A chunk has left the sender; it arrives when this node has received what came before. */
  void sent(Link link, int chunk) {
    long way = 2 * swarm.latency(zone, link.sender.zone());
    long transfer = swarm.chunkNanos();
    receivesUntil = Math.max(swarm.queue.now() + way, receivesUntil + transfer);
    swarm.queue.at(receivesUntil, () -> received(link, chunk));
  }

  private void received(Link link, int chunk) {
    if (!link.isOpen() || !isBusy()) {
      return;
    }
    if (link.sender.isLiar()) {
      swarm.tally.bad();
      feed(new TransferFact.Bad(link.sender.sourceId(), chunk));
      return;
    }
    swarm.tally.received(chunks.get(chunk), link.sender.zone(), zone);
    if (!chunks.get(chunk)) {
      chunks.set(chunk);
      tell(chunk);
    }
    feed(new TransferFact.Verified(link.sender.sourceId(), chunk));
  }

  private void tell(int chunk) {
    if (news.isEmpty()) {
      swarm.queue.at(swarm.queue.now() + NEWS_NANOS + swarm.latency(zone, zone), this::tellAll);
    }
    news.set(chunk);
  }

  private void tellAll() {
    ChunkSet gained = ChunkSet.of(swarm.layout.chunkCount(), news);
    news = new BitSet();
    TransferFact fact = new TransferFact.Gained(sourceId, gained);
    // Backwards, since a node that finishes leaves the list while it is told.
    for (int i = askers.size() - 1; i >= 0; i--) {
      if (askers.get(i).asker.lacksAny(gained)) {
        askers.get(i).asker.feed(fact);
      }
    }
  }

  /**
   * Whether the node lacks any announced chunk; most announcements name only chunks that it has.
   */
  private boolean lacksAny(ChunkSet news) {
    for (int chunk = news.next(0); chunk >= 0; chunk = news.next(chunk + 1)) {
      if (!chunks.get(chunk)) {
        return true;
      }
    }
    return false;
  }

  void die() {
    dead = true;
    List.copyOf(asked).forEach(this::close);
    for (Link link : List.copyOf(askers)) {
      link.asker.feed(new TransferFact.Failed(sourceId, "connection reset"));
    }
  }
}
