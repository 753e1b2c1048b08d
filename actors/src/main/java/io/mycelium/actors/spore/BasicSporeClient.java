package io.mycelium.actors.spore;

import io.mycelium.api.NodeId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;
import org.jspecify.annotations.Nullable;

/**
 * The actor that gossips this node's card, and publishes the received cards on a {@link
 * SporeBoard}. It sends nothing until the node knows its incarnation.
 */
public final class BasicSporeClient {
  private static final Duration RESTART_MIN = Duration.ofMillis(200);
  private static final Duration RESTART_MAX = Duration.ofSeconds(10);
  private static final double RESTART_JITTER = 0.2;

  // Writes to all nodes at once: faster than gossip, and fewer bytes, since no node gets a card
  // twice. Gossip reaches the nodes that miss the write, so its timeout does not matter.
  private static final Replicator.WriteConsistency PUSHED =
      new Replicator.WriteAll(Duration.ofSeconds(3));

  /** The commands of the client. */
  public sealed interface Command {
    /** Changes the facts on the node's card; several changes are sent as one card. */
    record Describe(UnaryOperator<CardFacts> change) implements Command {}

    /** The node has started under this incarnation. */
    record Incarnated(long incarnation) implements Command {}

    /**
     * This node is the first to have verified the release log up to this head, and tells all nodes
     * now.
     */
    record Announce(LogHead head) implements Command {}
  }

  private record Tick() implements Command {}

  private record CardsHeard(Replicator.SubscribeResponse<CardBucket> heard) implements Command {}

  // A local write fails only with its replicator, which then starts anew; a later tick repeats it.
  private record Written() implements Command {}

  /**
   * The collaborators of the client.
   *
   * @param signer the node's key
   * @param board receives the verified cards
   * @param clock for the age of cards
   * @param nanos a monotonic clock, for the pace
   * @param pace how often the card is written
   */
  public record Ports(
      CardSigner signer,
      SporeBoard board,
      InstantSource clock,
      LongSupplier nanos,
      PublishPace pace) {}

  private final Ports ports;
  private final ReplicatorMessageAdapter<Command, CardBucket> cardKeys;
  private final ActorRef<Replicator.Command> replicator;
  private final Map<Key<CardBucket>, CardBucket> buckets = new HashMap<>();
  private CardFacts facts;
  private long incarnation;
  private long counter;
  private @Nullable CardFacts written;
  private long writtenNanos;
  private boolean first;

  private BasicSporeClient(
      Ports ports,
      CardFacts facts,
      ReplicatorMessageAdapter<Command, CardBucket> cardKeys,
      ActorRef<Replicator.Command> replicator) {
    this.replicator = replicator;
    this.ports = ports;
    this.facts = facts;
    this.cardKeys = cardKeys;
  }

  /** A client of the node with these facts. */
  public static Behavior<Command> create(Ports ports, CardFacts facts) {
    Behavior<Command> client =
        Behaviors.withTimers(
            timers ->
                DistributedData.<Command, CardBucket>withReplicatorMessageAdapter(
                    cards ->
                        Behaviors.setup(
                            context ->
                                new BasicSporeClient(
                                        ports,
                                        facts,
                                        cards,
                                        DistributedData.get(context.getSystem()).replicator())
                                    .start(timers))));
    return Behaviors.supervise(client)
        .onFailure(SupervisorStrategy.restartWithBackoff(RESTART_MIN, RESTART_MAX, RESTART_JITTER));
  }

  private Behavior<Command> start(TimerScheduler<Command> timers) {
    CardBucket.keys().forEach(key -> cardKeys.subscribe(key, CardsHeard::new));
    timers.startTimerWithFixedDelay(new Tick(), ports.pace().shortest());
    return Behaviors.receiveMessage(this::receive);
  }

  private Behavior<Command> receive(Command command) {
    switch (command) {
      case Command.Describe(var change) -> {
        LogHead before = facts.releases();
        facts = change.apply(facts);
        if (!facts.releases().equals(before)) {
          // Other nodes wait for this signature before they use the new entries.
          write();
        }
      }
      case Command.Incarnated(long started) -> {
        incarnated(started);
        write();
      }
      case Command.Announce(var head) -> {
        facts = facts.withReleases(head);
        first = true;
        write();
      }
      case CardsHeard(var heard) -> {
        if (heard instanceof Replicator.Changed<CardBucket> changed) {
          buckets.put(changed.key(), changed.dataValue());
          show();
        }
      }
      // A tick may come a little early, and the card must not wait for another.
      case Tick tick -> write(ports.pace().shortest().dividedBy(8));
      case Written done -> {}
    }
    return Behaviors.same();
  }

  private void incarnated(long started) {
    if (started > incarnation) {
      incarnation = started;
      counter = 0;
      written = null;
    }
  }

  private void write() {
    write(Duration.ZERO);
  }

  private void write(Duration early) {
    // Uses the wall clock even after it was set back: the counter orders the cards, and a time in
    // the future would count nowhere.
    long nowMs = ports.clock().millis();
    boolean changed = !facts.equals(written);
    // Uses the monotonic clock: a wall clock that is set back must not silence the node until it
    // has caught up.
    Duration since = Duration.ofNanos(ports.nanos().getAsLong() - writtenNanos).plus(early);
    if (incarnation == 0
        || (written != null && !first && !ports.pace().isDue(since, changed, isWitness()))) {
      return;
    }
    first = false;
    counter++;
    CardVersion version = new CardVersion(incarnation, counter, nowMs);
    NodeCard card = CardCodec.sign(ports.signer(), version, facts);
    written = facts;
    writtenNanos = ports.nanos().getAsLong();
    cardKeys.askUpdate(
        replyTo ->
            new Replicator.Update<>(
                CardBucket.keyOf(card.node()),
                CardBucket.EMPTY,
                PUSHED,
                replyTo,
                bucket -> bucket.with(card)),
        answer -> new Written());
    replicator.tell(Replicator.flushChanges());
  }

  private boolean isWitness() {
    return ports.board().witnesses().nodes().contains(ports.signer().node());
  }

  private void show() {
    Map<NodeId, NodeCard> cards = new HashMap<>();
    for (CardBucket bucket : buckets.values()) {
      for (NodeCard card : bucket.cards()) {
        if (card.facts().fleet().equals(facts.fleet())) {
          cards.put(card.node(), card);
        }
      }
    }
    continueAfter(cards.get(ports.signer().node()));
    ports.board().show(new SporeView(cards));
  }

  // A restarted client continues counting after the card that other nodes still have.
  private void continueAfter(@Nullable NodeCard own) {
    if (own != null && own.incarnation() == incarnation) {
      counter = Math.max(counter, own.version().counter());
    }
  }
}
