package io.mycelium.actors.registry;

import static io.mycelium.actors.registry.Published.HELLO;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.spore.Cards;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.distribution.release.TreeHead;
import io.mycelium.runtime.lifecycle.Releases;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.FishingOutcome;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReleaseReaderTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final NodeId MEMBER = new NodeId("ab".repeat(32));
  private static final NodeId LIAR = new NodeId("cd".repeat(32));

  private final ActorTestKit actors = ActorTestKit.create();
  private final ExecutorService verifying = Executors.newVirtualThreadPerTaskExecutor();
  private final TestProbe<LogHead> announced = actors.createTestProbe();
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger failures = new AtomicInteger();
  private final AtomicInteger caughtUp = new AtomicInteger();
  @TempDir private Path directory;
  private final RememberedHead seen = new RememberedHead();

  /** How many of the statements are handed out. */
  private volatile int statements = Integer.MAX_VALUE;

  /** The most of them in one page. */
  private volatile int page = 1;

  private final AtomicReference<List<RevokedNode>> revoked = new AtomicReference<>(List.of());
  private volatile Published published;
  private volatile HeadWitnesses witnesses = new HeadWitnesses(1, List.of());

  /** What happens once, after a judgement has asked who vouches and before it ends. */
  private final AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});

  private ComponentRegistry registry;
  private ActorRef<ReleaseReader.Command> reader;

  @BeforeEach
  void start() {
    published = new Published(directory);
    seen.floor = SeenHead.Floor.of(published.empty().head());
    vouch();
    registry = new ComponentRegistry(published.empty());
    reader =
        actors.spawn(
            ReleaseReader.create(
                new ReleaseReader.Ports(
                    registry,
                    (from, max) -> {
                      reads.incrementAndGet();
                      if (failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                        return CompletableFuture.failedFuture(new TimeoutException("moving"));
                      }
                      return CompletableFuture.completedFuture(
                          statements == Integer.MAX_VALUE
                              ? published.page(from, Math.min(page, max))
                              : published.earlierPage(statements, from, page));
                    },
                    seen,
                    log -> {
                      HeadWitnesses now = witnesses;
                      meanwhile.getAndSet(() -> {}).run();
                      return List.of(now);
                    },
                    InstantSource.fixed(NOW),
                    verifying,
                    revoked::set,
                    caughtUp::incrementAndGet,
                    announced.ref()::tell,
                    Duration.ofHours(1))));
  }

  @AfterEach
  void stop() {
    actors.shutdownTestKit();
    verifying.close();
  }

  @Test
  void start_emptyRegistry_readsAllAndAnnouncesTheHead() {
    assertThat(announced.receiveMessage(LIMIT).size()).isEqualTo(1);
    awaitUsed(published.log().head().lastIndex());
    assertThat(registry.log().head()).isEqualTo(published.log().head());
  }

  @Test
  void read_thatFails_isTriedAgainSoon() {
    announced.receiveMessage(LIMIT);
    published.publish("1.0.0");
    vouch();
    failures.set(2);

    reader.tell(heard(head(2)));

    // The next poll is an hour away.
    assertThat(announced.receiveMessage(LIMIT).size()).isEqualTo(2);
    assertThat(failures.get()).isZero();
  }

  @Test
  void headHeard_higher_readsOnPageByPage() {
    announced.receiveMessage(LIMIT);
    published.publish("1.0.0");
    published.publish("1.1.0");
    vouch();

    reader.tell(heard(head(3)));

    assertThat(announced.receiveMessage(LIMIT).size()).isEqualTo(3);
    awaitUsed(published.log().head().lastIndex());
    assertThat(registry.log().head()).isEqualTo(published.log().head());
  }

  @Test
  void headHeard_whileItIsJudgedWhatMayBeUsed_isNotForgotten() {
    awaitUsed(1);
    announced.receiveMessage(LIMIT);
    published.publish("1.0.0");
    meanwhile.set(
        () -> {
          vouch();
          reader.tell(heard(head(2)));
        });

    reader.tell(heard(head(2)));

    awaitUsed(2);
  }

  @Test
  void headHeard_forged_isReadOnlyOnceAndHidesNoTrueOne() {
    announced.receiveMessage(LIMIT);
    int before = reads.get();
    LogHead forged = head(1L << 62);

    for (int i = 0; i < 10; i++) {
      reader.tell(new ReleaseReader.Command.HeadsHeard(Map.of(LIAR, forged)));
    }
    assertThat(announced.receiveMessage(LIMIT).size()).isEqualTo(1);
    announced.expectNoMessage(Duration.ofMillis(200));
    assertThat(reads.get()).isEqualTo(before + 1);

    published.publish("1.0.0");
    reader.tell(new ReleaseReader.Command.HeadsHeard(Map.of(LIAR, forged, MEMBER, head(2))));
    assertThat(announced.receiveMessage(LIMIT).size()).isEqualTo(2);
  }

  @Test
  void head_thatIsUsed_wasKeptBefore() {
    awaitUsed(1);
    assertThat(seen.floor()).isEqualTo(floorAt(1, NOW.minusSeconds(5)));
  }

  @Test
  void statement_thatNoWitnessSigned_isNotUsedButSignedHere() {
    awaitUsed(1);
    published.publish("1.0.0");
    reader.tell(heard(head(2)));

    announced.fishForMessage(LIMIT, ReleaseReaderTest::isSecond);
    announced.awaitAssert(
        LIMIT, () -> assertThat(registry.waitsFor()).startsWith("NOT_WITNESSED_YET"));
    assertThat(registry.lastIndex()).isEqualTo(1);
    assertThat(seen.floor().signed()).isEqualTo(published.log().head());

    vouch();
    reader.tell(heard(head(2)));
    awaitUsed(2);
    assertThat(registry.waitsFor()).isEmpty();
  }

  @Test
  void statement_inTheMiddleOfAPage_isUsedWhenTheWitnessesHaveSignedSoFar() {
    awaitUsed(1);
    page = ReleaseReader.PAGE;
    published.publish("1.0.0");
    published.publish("1.1.0");
    vouch();
    published.publish("1.2.0");

    reader.tell(heard(head(4)));

    awaitUsed(3);
    announced.awaitAssert(
        LIMIT, () -> assertThat(registry.waitsFor()).startsWith("NOT_WITNESSED_YET"));
  }

  @Test
  void node_thatWasRevoked_isToldThoughNoWitnessHasSignedIt() {
    awaitUsed(1);
    witnesses = new HeadWitnesses(3, List.of());
    NodeId stolen = Cards.newNode().node();
    published.revoke(stolen);
    reader.tell(heard(head(2)));

    announced.awaitAssert(
        LIMIT,
        () ->
            assertThat(revoked.get())
                .containsExactly(new RevokedNode(stolen, 2, "its disk was stolen")));
    announced.awaitAssert(LIMIT, () -> assertThat(registry.obeys(2)).isTrue());
    assertThat(registry.lastIndex()).isEqualTo(1);
  }

  @Test
  void log_thatWasUsedBefore_isUsedAfterAStartWithoutWitnesses() {
    awaitUsed(1);
    published.publish("1.0.0");
    published.publish("1.1.0");
    witnesses = new HeadWitnesses(3, List.of());
    seen.floor = floorAt(2, NOW);
    reader.tell(heard(head(3)));

    awaitUsed(2);
    announced.awaitAssert(LIMIT, () -> assertThat(registry.waitsFor()).startsWith("NO_WITNESSES"));
    assertThat(registry.lastIndex()).isEqualTo(2);
  }

  private SeenHead.Floor floorAt(long used, Instant witnessed) {
    return new SeenHead.Floor(
        published.log().head(), new TreeHead(used, published.log().rootAt(used)), witnessed);
  }

  private void vouch() {
    TreeHead head = published.log().head();
    witnesses =
        new HeadWitnesses(
            1,
            List.of(
                new HeadWitnesses.Vouch(
                    Cards.newNode().node().value(),
                    new LogHead(head.lastIndex(), head.root()),
                    NOW.minusSeconds(5))));
  }

  private void awaitUsed(long index) {
    announced.awaitAssert(LIMIT, () -> assertThat(registry.lastIndex()).isEqualTo(index));
  }

  @Test
  void withdrawal_thatNoWitnessSigned_isObeyedAndNothingElseIsUsed() {
    published.publish("1.0.0");
    published.publish("1.1.0");
    vouch();
    reader.tell(heard(head(3)));
    awaitUsed(3);

    witnesses = new HeadWitnesses(3, List.of());
    published.publish("2.0.0");
    published.revoke("1.1.0");
    published.yank("1.0.0");
    reader.tell(heard(head(6)));

    announced.awaitAssert(LIMIT, () -> assertThat(release("1.0.0").yanked()).isTrue());
    assertThat(release("1.0.0").revoked()).isFalse();
    assertThat(release("1.1.0").revoked()).isTrue();
    assertThat(registry.exactly(HELLO, Version.parse("2.0.0"))).isEmpty();
    assertThat(registry.lastIndex()).isEqualTo(3);
    assertThat(List.of(3L, 4L, 5L, 6L, 7L)).filteredOn(registry::obeys).containsExactly(3L, 5L, 6L);

    vouch();
    reader.tell(new ReleaseReader.Command.Poll());
    awaitUsed(6);
    assertThat(registry.log().head()).isEqualTo(published.log().head());
    assertThat(release("1.1.0").revoked()).isTrue();
  }

  private Releases.Release release(String version) {
    return registry.exactly(HELLO, Version.parse(version)).orElseThrow();
  }

  @Test
  void withdrawal_whileNothingCanBeKept_isObeyed() {
    published.publish("1.0.0");
    vouch();
    reader.tell(heard(head(2)));
    awaitUsed(2);
    announced.fishForMessage(LIMIT, ReleaseReaderTest::isSecond);

    seen.full = true;
    published.publish("2.0.0");
    published.revoke("1.0.0");
    vouch();
    int before = caughtUp.get();
    reader.tell(heard(head(4)));

    announced.awaitAssert(LIMIT, () -> assertThat(release("1.0.0").revoked()).isTrue());
    announced.awaitAssert(LIMIT, () -> assertThat(caughtUp.get()).isGreaterThan(before));
    announced.expectNoMessage(Duration.ofMillis(200));
    assertThat(registry.lastIndex()).isEqualTo(2);

    seen.full = false;
    reader.tell(new ReleaseReader.Command.Poll());
    assertThat(announced.receiveMessage(LIMIT).size()).isEqualTo(4);
    awaitUsed(4);
  }

  private static FishingOutcome isSecond(LogHead head) {
    return head.size() == 2 ? FishingOutcomes.complete() : FishingOutcomes.continueAndIgnore();
  }

  @Test
  void log_thatIsBehindWhatWasSeen_isNotUsedUntilItGoesOn() {
    awaitUsed(1);
    announced.receiveMessage(LIMIT);
    published.publish("1.0.0");
    published.publish("1.1.0");
    seen.floor = floorAt(3, NOW);
    statements = 2;
    reader.tell(heard(head(2)));

    announced.expectNoMessage(Duration.ofMillis(200));
    assertThat(registry.lastIndex()).isEqualTo(1);
    statements = Integer.MAX_VALUE;
    reader.tell(heard(head(3)));
    assertThat(announced.receiveMessage(LIMIT).size()).isEqualTo(3);
  }

  /** This node alone is shown a log that nobody else has, and signs it. */
  private void signAFork() {
    awaitUsed(1);
    published.publish("6.6.6");
    reader.tell(heard(head(2)));
    announced.fishForMessage(LIMIT, ReleaseReaderTest::isSecond);
    published.fork(1);
  }

  /** Reads until the log was read to its end; the first time it is another one than before. */
  private void readOn() {
    int before = caughtUp.get();
    announced.awaitAssert(
        LIMIT,
        () -> {
          reader.tell(new ReleaseReader.Command.Poll());
          return assertThat(caughtUp.get()).isGreaterThan(before);
        });
  }

  @Test
  void log_afterAForkThatNoWitnessSigned_isUsedAndSignedAgain() {
    signAFork();
    published.publish("1.0.0");
    published.publish("1.1.0");
    vouch();
    readOn();

    awaitUsed(3);
    assertThat(registry.verified().head()).isEqualTo(published.log().head());
    assertThat(registry.exactly(HELLO, Version.parse("6.6.6"))).isEmpty();
    readOn();
    assertThat(announced.receiveMessage(LIMIT)).isEqualTo(head(3));
  }

  @Test
  void log_thatIsAForkOfWhatWasSigned_isNotSignedUntilItWasWitnessed() {
    signAFork();
    published.publish("1.0.0");
    published.publish("1.1.0");
    readOn();

    announced.expectNoMessage(Duration.ofMillis(200));
    assertThat(registry.verified().head()).isEqualTo(published.log().head());
    assertThat(registry.lastIndex()).isEqualTo(1);
  }

  @Test
  void rotations_thatWereMissedWhileTheOldRootSignedOn_areTakenWhenTheLogReturns() {
    awaitUsed(1);
    Published fleet = published;
    Published partition = fleet.branch();
    fleet.rotate();
    fleet.rotate();
    vouch();
    NodeId victim = Cards.newNode().node();
    partition.revoke(victim);
    partition.publish("6.6.6");

    published = partition;
    reader.tell(heard(head(3)));
    awaitWaitsFor("ANOTHER_LOG");
    assertThat(registry.lastIndex()).isEqualTo(1);
    // What the old root says against a node needs no witness, so here it is still obeyed.
    assertThat(revoked.get()).extracting(RevokedNode::node).containsExactly(victim);

    published = fleet;
    reader.tell(new ReleaseReader.Command.Poll());
    awaitWaitsFor("LOG_FORKED");
    readOn();
    awaitUsed(3);
    assertThat(registry.log().root()).isEqualTo(fleet.log().root());

    partition.revoke(MEMBER);
    published = partition;
    reader.tell(new ReleaseReader.Command.Poll());
    awaitWaitsFor("LOG_REFUSED");
    assertThat(registry.waitsFor()).contains("statement 4: UNKNOWN_KEY");
    assertThat(revoked.get()).isEmpty();
  }

  @Test
  void fork_thatIsReportedWhileItIsJudgedWhatMayBeUsed_isNotCoveredByTheLateAnswer() {
    awaitUsed(1);
    Published other = published.branch();
    other.publish("1.0.0");
    published.publish("6.6.6");
    CompletableFuture<Void> reported = new CompletableFuture<>();
    meanwhile.set(
        () -> {
          published = other;
          reader.tell(new ReleaseReader.Command.Poll());
          awaitWaitsFor("LOG_FORKED");
          reported.complete(null);
        });

    reader.tell(heard(head(2)));

    announced.fishForMessage(LIMIT, ReleaseReaderTest::isSecond);
    reported.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    announced.expectNoMessage(Duration.ofMillis(200));
    assertThat(registry.waitsFor()).startsWith("LOG_FORKED");
  }

  private void awaitWaitsFor(String fault) {
    announced.awaitAssert(LIMIT, () -> assertThat(registry.waitsFor()).startsWith(fault));
  }

  private static final class RememberedHead implements SeenHead {
    private volatile Floor floor = Floor.of(new TreeHead(0, Digest.of(new byte[0])));
    private volatile boolean full;

    @Override
    public Floor floor() {
      return floor;
    }

    @Override
    public synchronized void keep(Floor further) throws IOException {
      if (full) {
        throw new IOException("no space left");
      }
      floor = floor.and(further);
    }
  }

  private static ReleaseReader.Command heard(LogHead head) {
    return new ReleaseReader.Command.HeadsHeard(Map.of(MEMBER, head));
  }

  private LogHead head(long size) {
    return new LogHead(size, published.log().head().root());
  }
}
