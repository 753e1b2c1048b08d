package io.mycelium.actors.agent.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.mycelium.actors.agent.peer.DeliveryNotes;
import io.mycelium.actors.agent.peer.PeerEndpoint;
import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.agent.peer.PeerReputation;
import io.mycelium.actors.agent.peer.PeerSearch;
import io.mycelium.actors.agent.peer.RecentRequesters;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.Cards;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.CacheScrubber;
import io.mycelium.distribution.cache.ChunkRecheck;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.peer.PeerServer;
import io.mycelium.distribution.peer.PeerServerSettings;
import io.mycelium.distribution.peer.RateClass;
import io.mycelium.distribution.peer.TicketBook;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.distribution.reputation.ReputationFile;
import io.mycelium.distribution.reputation.SourceStanding;
import io.mycelium.distribution.source.DirectorySource;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.TrustView;
import io.mycelium.runtime.fetch.BundleException;
import io.mycelium.runtime.fetch.BundleUses;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.fetch.PeerFirstBundles;
import io.mycelium.runtime.fetch.Peers;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.SourceBytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real bundle over real sockets from one cache to another. */
class PeerFirstBundlesTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final SigningKey PUBLISHER = SigningKey.generate(new SecureRandom());
  private static final int CONTENT_BYTES = 3 << 20;
  private static final Duration RETENTION = Duration.ofMinutes(10);
  private static final Peers NOBODY = (root, rateClass) -> PeerFinder.NOBODY;
  private static final PeerFirstBundles.Origins NOTHING_KNOWN =
      new PeerFirstBundles.Origins(
          wanted -> Optional.empty(), root -> Optional.empty(), NOBODY, List.of());

  @TempDir private Path folder;

  private Instant now = Instant.parse("2026-03-01T10:00:00Z");
  private final List<AutoCloseable> open = new ArrayList<>();
  private final Bundles.Progress silent = new SilentProgress();
  private Optional<String> refusal = Optional.empty();

  @SuppressWarnings("NullAway.Init")
  private VerifiedManifest manifest;

  @SuppressWarnings("NullAway.Init")
  private Self firstNode;

  @SuppressWarnings("NullAway.Init")
  private Self secondNode;

  private final PeerEndpoints doors =
      new PeerEndpoints(KIT.system(), door -> Optional.of(firstNode.id()), _ -> false);

  private Wanted wanted = new Wanted(new ComponentId("x"), Version.parse("1.0.0"), root(0), 1);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @BeforeEach
  void publish() throws IOException {
    firstNode = new Self(Cards.newNode());
    secondNode = new Self(Cards.newNode());
    Path content = folder.resolve("content.bin");
    byte[] bytes = new byte[CONTENT_BYTES];
    new SplittableRandom(42).nextBytes(bytes);
    Files.write(content, bytes);
    Files.createDirectories(folder.resolve("source"));
    Path made = folder.resolve("made");
    manifest = signed(made);
    Digest root = manifest.manifest().root();
    Files.move(made, folder.resolve("source").resolve(root.hex() + ".bundle"));
    wanted = new Wanted(manifest.manifest().component(), manifest.manifest().version(), root, 1);
  }

  private VerifiedManifest signed(Path made) throws IOException {
    BundleWriter.write(
        new Declaration(
            new ComponentId("counter"),
            Version.parse("1.0.0"),
            "demo.Counter",
            "demo.counter",
            VersionRange.ANY,
            Declaration.ANY_PLATFORM,
            List.of(),
            List.of(),
            List.of(),
            RETENTION,
            0,
            Map.of()),
        Map.of("lib/content.bin", folder.resolve("content.bin")),
        PUBLISHER,
        made);
    try (BundleReader reader = BundleReader.open(made)) {
      return ComponentSignatureVerifier.verify(
          reader.envelope(), TrustView.of(NamePattern.ALL, PUBLISHER.publicKeys()));
    }
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  @Test
  void bundle_thatTheNodeMayNotHave_isNotTakenFromATrustedSourceEither() {
    refusal = Optional.of("x is restricted");
    assertThatExceptionOfType(BundleException.class)
        .isThrownBy(() -> bundles(cache("first"), NOBODY).fetch(wanted, silent))
        .withMessage("x is restricted");
  }

  @Test
  void fetch_withoutPeers_comesFromTheTrustedSource_once() {
    Bundles first = node("first", NOBODY);
    BundleEvidence evidence = first.fetch(wanted, silent).orElseThrow();
    assertThat(evidence.sources()).hasSize(1);
    assertThat(evidence.sources().getFirst().transferredBytes()).isEqualTo(CONTENT_BYTES);
    assertThat(evidence.key()).isEqualTo(PUBLISHER.id());
    assertThat(first.holdings(wanted.component()))
        .containsExactly(new CachedVersion(wanted.version(), wanted.root(), CONTENT_BYTES));
    assertThat(first.fetch(wanted, silent)).isEmpty();
  }

  @Test
  void fetch_ofACopyThatIsOnlyToBeKept_isInTheBackground() {
    List<RateClass> asked = new ArrayList<>();
    Peers peers =
        (root, rateClass) -> {
          asked.add(rateClass);
          return PeerFinder.NOBODY;
        };
    Wanted copy = new Wanted(wanted.component(), wanted.version(), wanted.root(), 0);
    node("first", peers).fetch(copy, silent);
    node("second", peers).fetch(wanted, silent);

    assertThat(asked).containsExactly(RateClass.BACKGROUND, RateClass.NORMAL);
  }

  @Test
  void fetch_withAPeer_takesNothingFromTheTrustedSource() {
    ComponentDiskCache cache = cache("first");
    bundles(cache, NOBODY).fetch(wanted, silent);
    openDoor(cache);

    PeerSearch search = search(firstNode.id(), secondNode.id());
    BundleEvidence evidence = node("second", search).fetch(wanted, silent).orElseThrow();
    assertThat(evidence.sources())
        .contains(
            new SourceBytes(
                P2PClient.sourceId(firstNode.id()).value(), SourceKind.PEER, CONTENT_BYTES))
        .allMatch(
            source ->
                source.source().equals(P2PClient.sourceId(firstNode.id()).value())
                    || source.transferredBytes() == 0);
  }

  @Test
  void fetch_fromAPeerWithARottenDisk_quarantinesIt_andAThirdNodeHearsTheProof() throws Exception {
    ComponentDiskCache cache = cache("first");
    bundles(cache, NOBODY).fetch(wanted, silent);
    openDoor(cache);
    Path file = cache.open(wanted.root()).orElseThrow().contentFiles().getFirst();
    byte[] bytes = Files.readAllBytes(file);
    assertThat(file.toFile().setWritable(true)).isTrue();
    bytes[CONTENT_BYTES / 2] ^= 1;
    Files.write(file, bytes);

    node("second", search(firstNode.id())).fetch(wanted, silent);

    assertThat(secondNode.opinions.of(firstNode.id()).standing())
        .isEqualTo(SourceStanding.QUARANTINED);
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> !secondNode.reputation.complaints().isEmpty());
    Self third = new Self(Cards.newNode());
    InetAddress address = InetAddress.getLoopbackAddress();
    third.reputation.hear(secondNode.id(), address, secondNode.reputation.complaints());
    assertThat(third.opinions.of(firstNode.id()).standing()).isEqualTo(SourceStanding.QUARANTINED);
    assertThat(third.reputation.complaints()).hasSize(1);
  }

  @Test
  void fetch_whenOneBitOfTheSourceIsFlipped_isRefusedAndNamesTheLiar() throws IOException {
    Path bundle = folder.resolve("source").resolve(wanted.root().hex() + ".bundle");
    byte[] bytes = Files.readAllBytes(bundle);
    bytes[bytes.length - 1] ^= 1;
    Files.write(bundle, bytes);
    Bundles first = node("first", NOBODY);
    assertThatExceptionOfType(BundleException.class)
        .isThrownBy(() -> first.fetch(wanted, silent))
        .withMessageContaining("source")
        .withMessageContaining("expected=");
    assertThat(first.holdings(wanted.component())).isEmpty();
  }

  @Test
  void fetch_ofAnUnknownRelease_saysSo() {
    Bundles first = node("first", NOBODY);
    Wanted unknown = new Wanted(wanted.component(), wanted.version(), root(7), 1);
    assertThatExceptionOfType(BundleException.class)
        .isThrownBy(() -> first.fetch(unknown, silent))
        .withMessageContaining(root(7).hex());
  }

  @Test
  void remove_freesTheBytes_andIsIdempotent_andEndsTheRetention() {
    Bundles first = node("first", NOBODY);
    first.fetch(wanted, silent);
    assertThat(first.remove(wanted.root())).isEqualTo(CONTENT_BYTES);
    assertThat(first.remove(wanted.root())).isZero();
    assertThat(first.retention(wanted.root())).isZero();
    assertThat(first.holdings(wanted.component())).isEmpty();
  }

  @Test
  void retention_runsFromTheFirstCallOnOverARestart() {
    ComponentDiskCache cache = cache("first");
    Bundles before = bundles(cache, NOBODY);
    before.fetch(wanted, silent);
    assertThat(before.retention(wanted.root())).isEqualTo(RETENTION);
    now = now.plus(Duration.ofMinutes(4));
    assertThat(before.retention(wanted.root())).isEqualTo(Duration.ofMinutes(6));
    cache.close();

    now = now.plus(Duration.ofMinutes(1));
    Bundles after =
        new PeerFirstBundles(disk(cache("first")), idle(), NOTHING_KNOWN, () -> 0, () -> now);
    assertThat(after.retention(wanted.root())).isEqualTo(Duration.ofMinutes(5));
    now = now.plus(RETENTION);
    assertThat(after.retention(wanted.root())).isZero();
  }

  @Test
  void retention_afterABundleWasUsedAgain_runsAnew() {
    Bundles first = node("first", NOBODY);
    first.fetch(wanted, silent);
    first.retention(wanted.root());
    now = now.plus(Duration.ofMinutes(4));

    first.fetch(wanted, silent);
    now = now.plus(Duration.ofDays(1));

    assertThat(first.retention(wanted.root())).isEqualTo(RETENTION);
  }

  @Test
  void retention_whenTheClockIsSetBack_isNoLongerThanThePolicy() {
    Bundles first = node("first", NOBODY);
    first.fetch(wanted, silent);
    first.retention(wanted.root());
    now = now.minus(Duration.ofDays(365));

    assertThat(first.retention(wanted.root())).isEqualTo(RETENTION);
  }

  @Test
  void bundle_whoseRetentionIsOver_isKeptWhileItIsPinned() {
    ComponentDiskCache cache = cache("first");
    Bundles first = bundles(cache, NOBODY);
    first.fetch(wanted, silent);
    cache.pin(wanted.root());
    first.retention(wanted.root());
    now = now.plus(RETENTION.multipliedBy(2));

    assertThat(first.retention(wanted.root())).isZero();
    assertThat(first.kept(wanted.root())).contains("it is pinned");
    cache.unpin(wanted.root());
    assertThat(first.kept(wanted.root()))
        .contains("no other node is known to have it, min-copies is 2");
  }

  @Test
  void repair_afterAFlippedBit_fetchesOneChunkFromAPeer() throws IOException {
    ComponentDiskCache sound = cache("first");
    bundles(sound, NOBODY).fetch(wanted, silent);
    openDoor(sound);
    ComponentDiskCache cache = cache("second");
    PeerSearch search = search(firstNode.id());
    PeerFirstBundles second = bundles(cache, search);
    second.fetch(wanted, silent);
    Files.delete(folder.resolve("source").resolve(wanted.root().hex() + ".bundle"));
    Path file = cache.open(wanted.root()).orElseThrow().contentFiles().getFirst();
    byte[] bytes = Files.readAllBytes(file);
    assertThat(file.toFile().setWritable(true)).isTrue();
    bytes[CONTENT_BYTES / 2] ^= 1;
    Files.write(file, bytes);
    Duration rest = Duration.ofHours(1);
    CacheScrubber scrubber =
        new CacheScrubber(
            cache, new CacheScrubber.Pace(1L << 40, rest), second::repair, System::nanoTime);

    Duration wait = scrubber.step();
    while (!wait.equals(rest)) {
      wait = scrubber.step();
    }

    assertThat(cache.counters().repairedChunks()).isEqualTo(1);
    cache.open(wanted.root()).orElseThrow().verify();
  }

  @Test
  void holdings_beforeTheLogIsKnown_areWhatIsOnTheDisk() {
    ComponentDiskCache cache = cache("first");
    bundles(cache, NOBODY).fetch(wanted, silent);

    Bundles after = new PeerFirstBundles(disk(cache), idle(), NOTHING_KNOWN, () -> 0, () -> now);

    assertThat(after.holdings(wanted.component()))
        .containsExactly(new CachedVersion(wanted.version(), wanted.root(), CONTENT_BYTES));
    assertThat(after.holdings(new ComponentId("other"))).isEmpty();
  }

  /** A node with a key and opinions. */
  private final class Self {
    private final CardSigner signer;
    private final Reputation opinions;
    private final PeerReputation reputation;

    Self(CardSigner signer) {
      this.signer = signer;
      this.opinions = new Reputation(signer.node(), () -> now, new SplittableRandom(1));
      this.reputation =
          new PeerReputation(
              doors,
              new PeerReputation.Ports(
                  opinions,
                  new ReputationFile(folder.resolve(signer.node().shortForm()), opinions),
                  (root, chunk) -> Optional.of(manifest.manifest().chunks().get(chunk).digest()),
                  signer,
                  () -> now));
    }

    NodeId id() {
      return signer.node();
    }
  }

  private PeerSearch search(NodeId... candidates) {
    return new PeerSearch(
        doors,
        secondNode.id(),
        new PeerSearch.Sight(
            root -> List.of(candidates),
            () ->
                Stream.concat(Stream.of(secondNode.id()), Stream.of(candidates))
                    .distinct()
                    .collect(Collectors.toMap(Function.identity(), node -> "here")),
            new RecentRequesters(System::nanoTime),
            root -> false),
        Transport.plain(),
        secondNode.reputation,
        new SplittableRandom(1));
  }

  private ComponentDistributionClient idle() {
    return new ComponentDistributionClient(
        cache("idle"), TransferLimits.defaults(), new SecureRandom(), System::nanoTime);
  }

  private void openDoor(ComponentDiskCache cache) {
    TicketBook tickets =
        new TicketBook(new SecureRandom(), System::nanoTime, Duration.ofMinutes(1));
    PeerServer server =
        new PeerServer(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            tickets,
            cache::share,
            PeerServerSettings.defaults(),
            System::nanoTime);
    open.addFirst(server);
    var door =
        KIT.spawn(
            PeerEndpoint.create(
                new PeerEndpoint.Address(firstNode.id(), "127.0.0.1", server.address().getPort()),
                tickets,
                new PeerEndpoint.Terms(
                    root ->
                        cache.share(root).isPresent()
                            ? PeerEndpoint.Share.WHOLE
                            : PeerEndpoint.Share.NOTHING,
                    Set::of,
                    BundleAccess.ALL,
                    actor -> Optional.of(secondNode.id()),
                    firstNode.reputation,
                    new RecentRequesters(System::nanoTime)),
                new DeliveryNotes(
                    new ChunkRecheck(cache), firstNode.signer, () -> now, Runnable::run)));
    open.addFirst(() -> KIT.stop(door));
    TestProbe<Receptionist.Listing> probe = KIT.createTestProbe(Receptionist.Listing.class);
    var key = PeerEndpoint.keyOf(firstNode.id());
    probe.awaitAssert(
        () -> {
          KIT.system().receptionist().tell(Receptionist.find(key, probe.ref()));
          assertThat(probe.expectMessageClass(Receptionist.Listing.class).getServiceInstances(key))
              .contains(door);
          return door;
        });
  }

  private Bundles node(String name, Peers peers) {
    return bundles(cache(name), peers);
  }

  private ComponentDiskCache cache(String name) {
    ComponentDiskCache cache = new ComponentDiskCache(folder.resolve(name), CacheLimits.defaults());
    open.add(cache);
    return cache;
  }

  private static PeerFirstBundles.Disk disk(ComponentDiskCache cache) {
    return new PeerFirstBundles.Disk(cache, new BundleUses());
  }

  private PeerFirstBundles bundles(ComponentDiskCache cache, Peers peers) {
    return new PeerFirstBundles(
        disk(cache),
        new ComponentDistributionClient(
            cache, TransferLimits.defaults(), new SecureRandom(), System::nanoTime),
        new PeerFirstBundles.Origins(
            release ->
                release.component().equals(wanted.component())
                        && release.version().equals(wanted.version())
                    ? Optional.of(manifest)
                    : Optional.empty(),
            root ->
                root.equals(manifest.manifest().root()) ? Optional.of(manifest) : Optional.empty(),
            peers,
            List.of(new DirectorySource(folder.resolve("source"))),
            root -> refusal),
        System::nanoTime,
        () -> now);
  }

  private static Digest root(int value) {
    return Digest.ofHex("%064x".formatted(value));
  }
}
