package io.mycelium.node.worker;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.spore.BasicSporeClient;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardCodec;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.CardVersion;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.node.link.Frame;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/** Signs a worker's card, and sends it to the gateway with the capabilities. Thread-safe. */
public final class WorkerCard {
  /** The least number of ticks between two cards that differ only in the load. */
  private static final int LOAD_TICKS = 15;

  private static final int METERED_LOAD_TICKS = 120;

  private final CardSigner signer;
  private final CapabilityBoard capabilities;
  private final InstantSource clock;
  private final Consumer<Frame> send;
  private long ticksSinceSent;
  private CardFacts facts;
  private long incarnation;
  private long counter;
  private @Nullable Sent sent;

  private record Sent(CardFacts facts, List<Capability> capabilities, NodeOffer offer) {
    /** Whether the cards differ at most in the processors' load, which changes all the time. */
    boolean resembles(Sent other) {
      CardCapacity own = facts.capacity();
      CardCapacity theirs = other.facts.capacity();
      return equals(new Sent(other.facts.withCapacity(own), other.capabilities, other.offer))
          && own.memoryFreeBytes() == theirs.memoryFreeBytes()
          && own.memoryTotalBytes() == theirs.memoryTotalBytes()
          && own.diskFreeBytes() == theirs.diskFreeBytes();
    }
  }

  /** A card with these first facts; the board has the worker's own capabilities. */
  public WorkerCard(
      CardSigner signer,
      CardFacts facts,
      CapabilityBoard capabilities,
      InstantSource clock,
      Consumer<Frame> send) {
    this.signer = signer;
    this.facts = facts;
    this.capabilities = capabilities;
    this.clock = clock;
    this.send = send;
  }

  /** Stands in for the gossip client of a member's agent. */
  public Behavior<BasicSporeClient.Command> client() {
    return Behaviors.receiveMessage(
        command -> {
          switch (command) {
            case BasicSporeClient.Command.Describe(var change) -> describe(change);
            case BasicSporeClient.Command.Announce(var head) ->
                describe(own -> own.withReleases(head));
            case BasicSporeClient.Command.Incarnated(long started) -> begin(started);
            default -> throw new IllegalStateException("unexpected message " + command);
          }
          return Behaviors.same();
        });
  }

  /** Changes the facts; the next {@link #publish} sends them. */
  public synchronized void describe(UnaryOperator<CardFacts> change) {
    facts = change.apply(facts);
  }

  /** The card as it is now, for the worker's own view of the fleet. */
  public synchronized NodeCard signed() {
    return CardCodec.sign(
        signer, new CardVersion(Math.max(1, incarnation), ++counter, clock.millis()), facts);
  }

  /** From now on the card is sent, which lets tasks be placed on the worker. */
  public synchronized void begin(long started) {
    incarnation = started;
    publish();
  }

  /** Sends everything to a new gateway. */
  public synchronized void publishAll() {
    sent = null;
    publish();
  }

  /** Sends the card if anything but the load has changed. */
  public synchronized void publish() {
    publish(false);
  }

  /** The same, to be called every second; at times it also sends a change of the load. */
  public synchronized void tick(boolean metered) {
    publish(++ticksSinceSent >= (metered ? METERED_LOAD_TICKS : LOAD_TICKS));
  }

  private void publish(boolean withLoad) {
    Optional<NodeOffer> offer = capabilities.offerOf(signer.node());
    if (incarnation == 0 || offer.isEmpty()) {
      return;
    }
    Sent now = new Sent(facts, capabilities.of(signer.node()).orElse(List.of()), offer.get());
    if (sent == null || !(withLoad ? now.equals(sent) : now.resembles(sent))) {
      boolean same = sent != null && sent.capabilities().equals(now.capabilities());

      send.accept(
          new Frame.Status(signed().signed(), same ? null : now.capabilities(), now.offer()));
      sent = now;
      ticksSinceSent = 0;
    }
  }
}
