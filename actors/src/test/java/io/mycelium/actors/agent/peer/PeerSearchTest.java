package io.mycelium.actors.agent.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.mycelium.actors.agent.peer.PeerEndpoint.Share;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.Cards;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ChunkRecheck;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.peer.RateClass;
import io.mycelium.distribution.peer.Ticket;
import io.mycelium.distribution.peer.TicketBook;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.reputation.Complaint;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.distribution.reputation.ReputationFile;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.swarm.SourceTurns;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerSearchTest {
  private static final Digest ROOT = Digest.of(new byte[] {1});

  private final ActorTestKit actors = AuditedKit.system();
  private final CardSigner self = Cards.newNode();
  private final Map<NodeId, String> zones = new LinkedHashMap<>(Map.of(self.node(), "a"));

  private BundleAccess access = BundleAccess.ALL;
  private final Map<NodeId, Share> shares = new HashMap<>();
  private final Map<NodeId, RecentRequesters> met = new HashMap<>();

  /** Which node each door is on. */
  private final Map<ActorRef<?>, NodeId> homes = new ConcurrentHashMap<>();

  private final PeerEndpoints doors =
      new PeerEndpoints(actors.system(), door -> Optional.ofNullable(homes.get(door)), _ -> false);

  @TempDir private Path folder;

  @SuppressWarnings("NullAway.Init")
  private ComponentDiskCache cache;

  @BeforeEach
  void open() {
    cache = new ComponentDiskCache(folder.resolve("cache"), CacheLimits.defaults());
  }

  @AfterEach
  void stop() {
    cache.close();
    actors.shutdownTestKit();
  }

  /** A node with a door that has nothing yet. */
  private NodeId node(String zone) {
    NodeId node = Cards.newNode().node();
    zones.put(node, zone);
    RecentRequesters seekers = new RecentRequesters(System::nanoTime);
    met.put(node, seekers);
    homes.put(
        actors.spawn(
            PeerEndpoint.create(
                new PeerEndpoint.Address(node, "127.0.0.1", 1),
                new TicketBook(new SecureRandom(), System::nanoTime, Duration.ofMinutes(1)),
                new PeerEndpoint.Terms(
                    root -> shares.getOrDefault(node, Share.NOTHING),
                    () -> Set.of(ROOT),
                    (root, asker) -> access.refusal(root, asker),
                    actor -> Optional.of(self.node()),
                    reputation(opinions()),
                    seekers),
                new DeliveryNotes(
                    new ChunkRecheck(cache), self, InstantSource.system(), Runnable::run))),
        node);
    await().until(() -> doors.find(node).toCompletableFuture().join().isPresent());
    return node;
  }

  /** A door on one node that is found under the name of a node, and always says the same. */
  private void door(NodeId home, NodeId name, PeerEndpoint.Holding answer) {
    ActorRef<PeerEndpoint.Command> door =
        actors.spawn(
            Behaviors.receiveMessage(
                command -> {
                  if (command
                      instanceof PeerEndpoint.Command.AskHolding(Digest root, var replyTo)) {
                    replyTo.tell(answer);
                  }
                  return Behaviors.same();
                }));
    homes.put(door, home);
    zones.put(name, "a");
    AskPattern.<Receptionist.Command, Receptionist.Registered>ask(
            actors.system().receptionist(),
            replyTo -> Receptionist.register(PeerEndpoint.keyOf(name), door, replyTo),
            Duration.ofSeconds(10),
            actors.system().scheduler())
        .toCompletableFuture()
        .join();
  }

  private static PeerEndpoint.Holding offer(NodeId node, String host, List<byte[]> complaints) {
    return new PeerEndpoint.Holding.Offered(
        node, host, 1, new Ticket("0f".repeat(16)), true, complaints, List.of(), true);
  }

  /** Nodes of which all but the one that is returned have been asked by it; it is asked by none. */
  private NodeId oneThatOnlyOthersKnow(String zone) {
    for (int i = 0; i < PeerSearch.MEETING_PLACES + 2; i++) {
      node(zone);
    }
    NodeId known =
        SourceTurns.bringers(ROOT, zones.keySet()).reversed().stream()
            .filter(node -> !node.equals(self.node()))
            .findFirst()
            .orElseThrow();
    met.forEach(
        (node, seekers) -> {
          if (!node.equals(known)) {
            seekers.met(ROOT, known);
          }
        });
    return known;
  }

  private Reputation opinions() {
    return new Reputation(self.node(), InstantSource.system(), new SplittableRandom(1));
  }

  private PeerReputation reputation(Reputation opinions) {
    return new PeerReputation(
        doors,
        new PeerReputation.Ports(
            opinions,
            new ReputationFile(folder.resolve("reputation"), opinions),
            (root, chunk) -> Optional.empty(),
            self,
            InstantSource.system()));
  }

  private PeerFinder.Found find() {
    return find(opinions());
  }

  private PeerFinder.Found find(Reputation opinions) {
    return new PeerSearch(
            doors,
            self.node(),
            new PeerSearch.Sight(
                root -> List.of(),
                () -> zones,
                new RecentRequesters(System::nanoTime),
                root -> false),
            Transport.plain(),
            reputation(opinions),
            new SplittableRandom(1))
        .finder(ROOT, RateClass.NORMAL)
        .find();
  }

  @Test
  void find_whenNobodyHasIt_findsWhoFetchesItToo_byNodesThatBothAsk() {
    NodeId fetching = oneThatOnlyOthersKnow("a");
    shares.put(fetching, Share.PART);

    PeerFinder.Found found = find();

    assertThat(found.peers()).extracting(Source::id).containsExactly(P2PClient.sourceId(fetching));
    assertThat(found.fetching()).containsExactly(self.node(), fetching);
  }

  @Test
  void find_whoHasAll_isAPeerAndNotFetching() {
    NodeId done = oneThatOnlyOthersKnow("a");
    shares.put(done, Share.WHOLE);

    PeerFinder.Found found = find();

    assertThat(found.peers()).extracting(Source::id).containsExactly(P2PClient.sourceId(done));
    assertThat(found.fetching()).isEmpty();
  }

  @Test
  void find_whoGaveUp_isNotFetching() {
    oneThatOnlyOthersKnow("a");

    assertThat(find()).isEqualTo(PeerFinder.Found.NOTHING);
  }

  @Test
  void inventory_ofANode_isWhatItHas() {
    PeerEndpoint.Inventory inventory = doors.inventoryOf(node("a")).toCompletableFuture().join();

    assertThat(inventory.has(ROOT)).isTrue();
    assertThat(inventory.has(Digest.of(new byte[] {2}))).isFalse();
  }

  @Test
  void find_whatThisNodeMayNotHave_findsNobody() {
    shares.put(node("a"), Share.WHOLE);
    List<NodeId> asked = new CopyOnWriteArrayList<>();
    access =
        (root, asker) -> {
          asked.add(asker);
          return Optional.of("it is restricted");
        };

    assertThat(find()).isEqualTo(PeerFinder.Found.NOTHING);
    assertThat(asked).containsExactly(self.node());
  }

  @Test
  void find_inAnotherZone_isADistantPeerThatBringsNothingIntoThisOne() {
    NodeId distant = oneThatOnlyOthersKnow("b");
    shares.put(distant, Share.PART);

    PeerFinder.Found found = find();

    assertThat(found.peers()).extracting(Source::kind).containsExactly(SourceKind.DISTANT_PEER);
    assertThat(found.fetching()).isEmpty();
  }

  @Test
  void find_doorOfOneNodeUnderTheNameOfAnother_isNotAsked() {
    NodeId victim = Cards.newNode().node();
    door(Cards.newNode().node(), victim, offer(victim, "127.0.0.1", List.of()));

    assertThat(find()).isEqualTo(PeerFinder.Found.NOTHING);
  }

  @Test
  void find_answerInTheNameOfAnother_isNoSource() {
    NodeId liar = Cards.newNode().node();
    door(liar, liar, offer(Cards.newNode().node(), "127.0.0.1", List.of()));

    assertThat(find()).isEqualTo(PeerFinder.Found.NOTHING);
  }

  @Test
  void complaints_fromOneMachine_areOfOneNetwork_whateverAddressesAreStated() {
    List<CardSigner> reporters = List.of(Cards.newNode(), Cards.newNode(), Cards.newNode());
    NodeId accused = Cards.newNode().node();
    Reputation opinions = opinions();
    opinions.learn(
        good(Stream.concat(Stream.of(accused), reporters.stream().map(CardSigner::node))));

    List<Double> honesty = new ArrayList<>();
    for (CardSigner each : reporters) {
      Complaint complaint =
          Complaint.sign(
              accused, InstantSource.system().instant(), null, each.publicKey(), each::sign);
      String stated = "10.%d.0.1".formatted(honesty.size());
      door(each.node(), each.node(), offer(each.node(), stated, List.of(complaint.signed())));
      find(opinions);
      zones.remove(each.node());
      honesty.add(opinions.of(accused).honesty());
    }

    assertThat(opinions.of(accused).reporters()).isEqualTo(3);
    assertThat(honesty.get(1)).isLessThan(honesty.get(0));
    assertThat(honesty.get(2)).as("two of a network count").isCloseTo(honesty.get(1), within(1e-6));
  }

  /** A download in which each of these nodes gave a GiB. */
  private static DownloadReport good(Stream<NodeId> nodes) {
    return new DownloadReport(
        ROOT,
        Duration.ofHours(1),
        nodes.collect(
            Collectors.toMap(
                P2PClient::sourceId,
                node -> new DownloadReport.SourceUse(SourceKind.PEER, 1 << 30, 1, 1, ""))),
        List.of(),
        0,
        0,
        0);
  }
}
