package io.mycelium.benchmarks.gossip;

import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.spore.CardBucket;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardCodec;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.CardVersion;
import io.mycelium.actors.spore.HoldingsFilter;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.PublishPace;
import io.mycelium.actors.spore.ReplicatorWire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The nodes of a colony, which write their cards as {@code BasicSporeClient} does. */
final class SimulatedCards implements SporeSimulation.Spores {
  private static final PublishPace PACE = PublishPace.DEFAULT;

  /** As many as a fleet has from its start. */
  private static final int SCLEROTIA = 3;

  private static final int BUNDLES = 20;
  private static final int KEY_BYTES = 44;
  private static final int SIGNATURE_BYTES = 64;
  private static final long STARTED_MS = 1_767_225_600_000L;

  private final SplittableRandom random;
  private final SimulatedGossip<CardBucket> gossip;
  private final List<Client> clients = new ArrayList<>();

  SimulatedCards(SporeScenario scenario, SplittableRandom random, ReplicatorWire wire) {
    this.random = random;
    Map<String, CardBucket> everywhere = new TreeMap<>();
    for (int i = 0; i < scenario.nodes(); i++) {
      Client client = new Client(i);
      clients.add(client);
      everywhere.merge(client.key, client.card(0), CardBucket::mergeData);
    }
    this.gossip = new SimulatedGossip<>(scenario, random, wire, everywhere);
    clients.forEach(
        client -> gossip.each(PACE.shortest(), () -> client.write(gossip.now().toNanos())));
  }

  @Override
  public SimulatedGossip<CardBucket> gossip() {
    return gossip;
  }

  /** A node has another bundle. */
  @Override
  public Duration spread(int number) {
    Client client = clients.get(gossip.anyNode(random));
    CardFacts news =
        client.facts.withHoldings(HoldingsFilter.of(List.of(SporeSimulation.root(number))));
    client.facts = news;
    return gossip.await(client.key, bucket -> tells(bucket.cards(), client.signer, news));
  }

  private static boolean tells(Collection<NodeCard> cards, CardSigner node, CardFacts news) {
    return cards.stream()
        .anyMatch(card -> card.facts().equals(news) && card.node().equals(node.node()));
  }

  private final class Client {
    final int node;
    final CardSigner signer = new Unverified(bytes(KEY_BYTES), bytes(SIGNATURE_BYTES));
    final String key = CardBucket.keyOf(signer.node()).id();
    CardFacts facts;
    private CardFacts written;
    private long writtenNanos;
    private long counter;

    Client(int node) {
      this.node = node;
      this.facts = facts(node);
      this.written = facts;
      this.writtenNanos = -random.nextLong(PACE.longest().toNanos());
    }

    void write(long nowNanos) {
      // The living sclerotia are heard of, so that nobody else is a witness.
      boolean isWitness = facts.kind().isSclerotium();
      Duration since = Duration.ofNanos(nowNanos - writtenNanos);
      if (PACE.isDue(since, !facts.equals(written), isWitness)) {
        written = facts;
        writtenNanos = nowNanos;
        gossip.write(node, key, card(nowNanos));
      }
    }

    CardBucket card(long nowNanos) {
      counter++;
      long nowMs = STARTED_MS + Duration.ofNanos(nowNanos).toMillis();
      return CardBucket.of(
          List.of(CardCodec.sign(signer, new CardVersion(STARTED_MS, counter, nowMs), facts)));
    }
  }

  /** A node whose card nobody verifies: signatures take time, and have the same length. */
  private record Unverified(byte[] publicKey, byte[] signature) implements CardSigner {
    @Override
    public byte[] sign(byte[] message) {
      return signature;
    }
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private CardFacts facts(int node) {
    String host = "10.0.%d.%d".formatted(node / 256, node % 256);
    return new CardFacts(
        "simulated",
        node < SCLEROTIA ? NodeKind.DEDICATED_SCLEROTIUM : NodeKind.RHIZOMORPH,
        "zone-a",
        host,
        17355,
        "https://%s:17356".formatted(host),
        new CardCapacity(950, (300L + random.nextInt(200)) << 20, 512L << 20, 1L << 38),
        HoldingsFilter.of(random.ints(BUNDLES).mapToObj(SporeSimulation::root).toList()),
        false,
        SporeSimulation.head(300));
  }
}
