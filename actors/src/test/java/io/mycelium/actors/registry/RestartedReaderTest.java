package io.mycelium.actors.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.actors.spore.LogHead;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.SummaryReader;
import io.mycelium.distribution.store.StatementStore;
import io.mycelium.runtime.lifecycle.Releases;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readers that begin with a summary, or with the log on their disk. */
final class RestartedReaderTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final ActorTestKit ACTORS = ActorTestKit.create();
  private static final int SUMMARY = SummaryReader.MIN_GAIN + 6;

  @TempDir private static Path bundles;

  @SuppressWarnings("NullAway.Init")
  private static Published fleet;

  @TempDir private Path folder;
  private final List<Long> asked = new CopyOnWriteArrayList<>();
  private final AtomicReference<SeenHead.Floor> floor = new AtomicReference<>();
  private final List<ActorRef<ReleaseReader.Command>> readers = new ArrayList<>();
  private volatile long witnessed = Long.MAX_VALUE;

  @BeforeAll
  static void publish() {
    fleet = new Published(bundles);
    fleet.publish("1.0.0");
    fleet.publish("1.1.0");
    fleet.revoke("1.1.0");
    while (fleet.log().lastIndex() < SUMMARY - 1) {
      fleet.revoke(new NodeId("%064x".formatted(fleet.log().lastIndex())));
    }
    fleet.summarize();
    fleet.publish("1.2.0");
  }

  @BeforeEach
  void seeNothing() {
    floor.set(SeenHead.Floor.of(fleet.empty().head()));
  }

  @AfterEach
  void stopReaders() {
    readers.forEach(ACTORS::stop);
    readers.clear();
  }

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void join_readsTheSummary_andARestartOnlyTheLastStatement() {
    ComponentRegistry joined = awaitUsed(start(fleet), SUMMARY + 1);
    assertThat(asked).noneMatch(index -> index > 1 && index < SUMMARY);
    assertThat(joined.exactly(Published.HELLO, Version.parse("1.1.0")))
        .get()
        .matches(Releases.Release::revoked);
    assertThat(joined.log().revokedNodes()).isEqualTo(fleet.log().revokedNodes());

    ComponentRegistry restarted = awaitUsed(start(fleet), SUMMARY + 1);
    assertThat(asked).containsOnly(SUMMARY + 1L);
    assertThat(restarted.log().head()).isEqualTo(fleet.log().head());
  }

  @Test
  void join_whileTheWitnessesAreBeforeTheSummary_usesOnlyWhatItVerified() {
    witnessed = SUMMARY - 1;
    ComponentRegistry registry = awaitUsed(start(fleet), 1);
    await().atMost(LIMIT).until(() -> registry.waitsFor().startsWith("NOT_WITNESSED_YET"));
    assertThat(registry.lastIndex()).isEqualTo(1);

    witnessed = SUMMARY;
    readers.getFirst().tell(new ReleaseReader.Command.Poll());
    awaitUsed(registry, SUMMARY);
  }

  @Test
  void restart_withoutItsCopy_whileTheWitnessesAreBeforeTheSummary_usesWhatItUsedBefore() {
    witnessed = SUMMARY - 1;
    floor.set(SeenHead.Floor.of(fleet.log().upTo(4).head()));

    ComponentRegistry registry = start(fleet);

    await().atMost(LIMIT).until(() -> registry.lastIndex() > 0);
    assertThat(registry.lastIndex()).isGreaterThanOrEqualTo(4);
  }

  @Test
  void restart_countsAsRead_onlyOnceItUsesAsMuchAsBefore() {
    ComponentRegistry joined = awaitUsed(start(fleet), SUMMARY + 1);
    await().atMost(LIMIT).until(joined::wasRead);
    Published longer = fleet.branch();
    longer.publish("2.0.0");
    awaitUsed(start(longer), SUMMARY + 2);

    ComponentRegistry behind = start(fleet);
    awaitRefused(behind, LogFault.LOG_ROLLED_BACK);
    assertThat(behind.wasRead()).isFalse();
    assertThat(behind.hasCaughtUp()).isFalse();

    ComponentRegistry restarted = start(longer);
    await().atMost(LIMIT).until(restarted::wasRead);
    await().atMost(LIMIT).until(restarted::hasCaughtUp);
    assertThat(restarted.lastIndex()).isEqualTo(SUMMARY + 2);
  }

  @Test
  void restart_withARolledBackOrForkedLog_refusesIt() {
    Published longer = fleet.branch();
    longer.publish("2.0.0");
    longer.publish("2.1.0");
    awaitUsed(start(longer), SUMMARY + 3);
    Published forked = fleet.branch();
    forked.publish("3.0.0");
    forked.publish("3.1.0");

    awaitRefused(start(fleet), LogFault.LOG_ROLLED_BACK);
    awaitRefused(start(forked), LogFault.LOG_FORKED);
  }

  @Test
  void start_withoutTheFleet_takesTheLogFromTheDiskOrFromTheFileOfAnOlderVersion() {
    StoredReleases position = StoredReleases.of(awaitUsed(start(fleet), SUMMARY + 1));
    List<byte[]> statements = fleet.page(1, 4).statements();
    ComponentRegistry offline = new ComponentRegistry(fleet.empty(), StatementStore.open(folder));
    ComponentRegistry upgraded = new ComponentRegistry(fleet.empty());

    position.restore(offline);
    new StoredReleases(statements, 3, null).restore(upgraded);

    assertThat(offline.log().head()).isEqualTo(fleet.log().head());
    assertThat(upgraded.lastIndex()).isEqualTo(3);
    assertThat(upgraded.log().releases(Published.HELLO).getLast().isRevoked()).isTrue();
  }

  private static void awaitRefused(ComponentRegistry registry, LogFault fault) {
    await().atMost(LIMIT).until(() -> registry.waitsFor().startsWith(fault.name()));
    assertThat(registry.lastIndex()).isZero();
  }

  private static ComponentRegistry awaitUsed(ComponentRegistry registry, long index) {
    await().atMost(LIMIT).until(() -> registry.lastIndex() == index);
    return registry;
  }

  private ComponentRegistry start(Published source) {
    stopReaders();
    asked.clear();
    ComponentRegistry registry = new ComponentRegistry(fleet.empty(), StatementStore.open(folder));
    SeenHead seen =
        new SeenHead() {
          @Override
          public Floor floor() {
            return Objects.requireNonNull(floor.get());
          }

          @Override
          public void keep(Floor further) {
            floor.accumulateAndGet(further, Floor::and);
          }
        };
    registry.resume(seen.floor().used());
    var ports =
        new ReleaseReader.Ports(
            registry,
            reads(source),
            seen,
            _ -> List.of(witnesses(source.log())),
            InstantSource.fixed(NOW),
            Thread::startVirtualThread,
            _ -> {},
            () -> {},
            _ -> {},
            Duration.ofHours(1));
    readers.add(ACTORS.spawn(ReleaseReader.create(ports)));
    return registry;
  }

  private HeadWitnesses witnesses(ReleaseLog log) {
    long index = Math.min(witnessed, log.lastIndex());
    LogHead head = new LogHead(index, log.rootAt(index));
    return new HeadWitnesses(1, List.of(new HeadWitnesses.Vouch("a", head, NOW)));
  }

  private ReleaseReads reads(Published source) {
    return new ReleaseReads() {
      @Override
      public CompletionStage<Page> read(long fromIndex, int max) {
        asked.add(fromIndex);
        return CompletableFuture.completedFuture(source.page(fromIndex, 1));
      }

      @Override
      public CompletionStage<byte[]> outlines(long fromIndex) {
        return CompletableFuture.completedFuture(source.log().outlinesFrom(fromIndex));
      }
    };
  }
}
