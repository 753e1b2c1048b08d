package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.node.Drains;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Download;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.SourceBytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A bundle that is wanted on a node before anybody needs it. */
class PreheatingTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final NodeId NODE = new NodeId("c".repeat(NodeId.LENGTH));
  private static final InstanceId ID = new InstanceId(NODE, new ComponentId("search"));
  private static final Version ONE = Version.parse("1.0.0");
  private static final Digest ROOT = FakeReleases.rootOf(ONE);
  private static final CachedVersion HOLDING = new CachedVersion(ONE, ROOT, 10);
  private static final Cause CAUSE = Cause.of("ada", "preheat");
  private static final Duration LONG = Duration.ofDays(9);
  private static final BundleEvidence EVIDENCE =
      new BundleEvidence(
          ROOT,
          ROOT,
          new KeyId("e".repeat(64)),
          "allowed",
          List.of(new SourceBytes("peer:b", SourceKind.DISTANT_PEER, 10)),
          10,
          20,
          15,
          0);

  private final RecordingAgent hands = new RecordingAgent(NODE);
  private final FakeReleases releases = new FakeReleases();
  private final TestProbe<PreheatReply> replies = ACTORS.createTestProbe();
  private final TestProbe<ComponentDescription> descriptions = ACTORS.createTestProbe();
  private final TestProbe<ClusterSharding.ShardCommand> shard = ACTORS.createTestProbe();
  private final EventSourcedBehaviorTestKit<ComponentCommand, Envelope, Audited<ComponentState>>
      entity =
          AuditedKit.run(
              ACTORS,
              ComponentActor.create(
                  ID,
                  () ->
                      new ComponentSettings(
                          LONG, LONG, LONG, LONG, LONG, Duration.ofSeconds(1), LONG, LONG),
                  new ComponentPorts(
                      hands,
                      releases,
                      new RecordingEntities(),
                      (lease, reason) -> {},
                      new Drains(),
                      InstantSource.fixed(Instant.EPOCH),
                      () -> 0),
                  shard.getRef()));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void clear() {
    entity.clear();
    releases.publish(ID.component(), ONE);
  }

  private int tell(ComponentCommand command) {
    return entity.runCommand(command).events().size();
  }

  private PreheatReply preheat() {
    tell(new ComponentCommand.Preheat(ONE, CAUSE, replies.getRef()));
    return replies.receiveMessage();
  }

  private void known(CachedVersion... holdings) {
    tell(new ComponentCommand.Registered(1));
    tell(new AgentReport.InventoryIs(List.of(), List.of(holdings)));
  }

  private Bundle.Phase phase() {
    return entity.getState().state().bundle(ONE).orElseThrow().phase();
  }

  /** Another release with the same content may have had them. */
  @Test
  void preheat_whenFilesHaveGoneBefore_goesOn() {
    known();
    preheat();
    assertThat(tell(new AgentReport.Removed(ONE, ROOT, 10, "to make room"))).isZero();
    assertThat(phase()).isEqualTo(Bundle.Phase.DISCOVERING);
  }

  @Test
  void preheat_ofWhatIsNotHere_fetchesOnceAndLoadsNothing() {
    known();

    assertThat(preheat()).isEqualTo(new PreheatReply.Accepted(Bundle.Phase.DISCOVERING));
    assertThat(preheat()).isEqualTo(new PreheatReply.Accepted(Bundle.Phase.DISCOVERING));
    assertThat(hands.orders(AgentCommand.Fetch.class)).hasSize(1);
    tell(new AgentReport.Fetching(Download.begun(ONE, 10, EVIDENCE.sources())));
    assertThat(phase()).isEqualTo(Bundle.Phase.DOWNLOADING);
    tell(new AgentReport.Fetched(HOLDING, EVIDENCE));

    assertThat(phase()).isEqualTo(Bundle.Phase.CACHED);
    assertThat(hands.orders(AgentCommand.Ensure.class)).isEmpty();
    assertThat(entity.getState().state().slots()).isEmpty();
    assertThat(hands.orders(AgentCommand.Remove.class))
        .as("retention runs from now on")
        .extracting(AgentCommand.Remove::root)
        .containsExactly(ROOT);
  }

  @Test
  void preheat_ofWhatIsHere_letsItsRetentionBeginAnew() {
    known(HOLDING);
    hands.clear();

    assertThat(preheat()).isEqualTo(new PreheatReply.Accepted(Bundle.Phase.CACHED));
    assertThat(hands.orders(AgentCommand.Fetch.class)).hasSize(1);
    tell(new AgentReport.Fetched(HOLDING, null));

    assertThat(phase()).isEqualTo(Bundle.Phase.CACHED);
    assertThat(hands.orders(AgentCommand.Remove.class)).hasSize(1);
  }

  @Test
  void preheat_underWayAtARecovery_isOrderedAgain_orTakenAsItIsOnDisk() {
    known();
    preheat();
    hands.clear();
    entity.restart();
    tell(new AgentReport.InventoryIs(List.of(), List.of()));
    assertThat(hands.orders(AgentCommand.Fetch.class)).hasSize(1);

    hands.clear();
    entity.restart();
    tell(new AgentReport.InventoryIs(List.of(), List.of(HOLDING)));
    assertThat(hands.orders(AgentCommand.Fetch.class)).isEmpty();
    assertThat(phase()).isEqualTo(Bundle.Phase.CACHED);
    assertThat(hands.orders(AgentCommand.Remove.class)).hasSize(1);
  }

  @Test
  void preheat_thatFails_saysWhyAndDelaysNoLoad() {
    known();
    preheat();
    tell(new AgentReport.FetchFailed(ONE, "no source has it", false));

    Bundle bundle = entity.getState().state().bundle(ONE).orElseThrow();
    assertThat(bundle.phase()).isEqualTo(Bundle.Phase.FAILED);
    assertThat(bundle.detail()).isEqualTo("no source has it");
    assertThat(bundle.failures()).isZero();
    assertThat(preheat()).isEqualTo(new PreheatReply.Accepted(Bundle.Phase.DISCOVERING));
  }

  @Test
  void preheat_ofAForgedBundle_quarantinesIt() {
    known();
    preheat();
    tell(new AgentReport.FetchFailed(ONE, "signed by a stranger", true));

    assertThat(phase()).isEqualTo(Bundle.Phase.QUARANTINED);
    assertThat(preheat())
        .isEqualTo(
            new PreheatReply.Refused("search 1.0.0 is quarantined: signed by a stranger", false));
  }

  @Test
  void preheat_ofAYankedRelease_isRefused_andBeforeTheInstanceIsReadyPutOff() {
    assertThat(preheat())
        .isEqualTo(new PreheatReply.Refused("instance %s is not ready yet".formatted(ID), true));
    known();
    releases.yank(ONE);
    assertThat(preheat()).isEqualTo(new PreheatReply.Refused("search 1.0.0 is yanked", false));
  }

  @Test
  void description_saysHowABundleCameAndOverWhichLinks() {
    known();
    preheat();
    tell(new AgentReport.Fetched(HOLDING, EVIDENCE));
    tell(new ComponentCommand.Describe(descriptions.getRef()));

    ComponentDescription description = descriptions.receiveMessage();
    assertThat(description.settings()).containsExactly(entry("of", "search"));
    Download download = description.downloads().getFirst();
    assertThat(download)
        .hasToString(
            "downloading, 10 of 10 bytes at 0 KiB/s from 1 peers and 0 sources, 75 % efficiency");
    assertThat(download.bytesPerSecond()).isEqualTo(500);
  }

  @Test
  void bundle_thatStaysBeyondItsTime_saysWhy_andStoresThatOnce() {
    known(HOLDING);
    AgentReport.Kept kept = new AgentReport.Kept(ONE, ROOT, "these are the last copies");

    assertThat(tell(kept)).isEqualTo(1);
    assertThat(tell(kept)).isZero();
    assertThat(entity.getState().state().bundle(ONE).orElseThrow().detail())
        .isEqualTo("these are the last copies");
  }

  @Test
  void removedBundle_storedWithoutAReason_isRead() throws IOException {
    byte[] stored =
        Files.readAllBytes(Path.of("src/test/resources/events/component.bundle-removed.v1.cbor"));

    assertThat(ComponentActor.EVENTS.decode(new Payload("component.bundle-removed", 1, stored)))
        .isInstanceOfSatisfying(
            ComponentEvent.BundleRemoved.class, removed -> assertThat(removed.why()).isEmpty());
  }

  @Test
  void cachedBundle_storedBeforeLinksWere_isRead() throws IOException {
    byte[] stored =
        Files.readAllBytes(Path.of("src/test/resources/events/component.bundle-cached.v1.cbor"));
    ComponentEvent event =
        ComponentActor.EVENTS.decode(new Payload("component.bundle-cached", 1, stored));

    assertThat(event).isInstanceOf(ComponentEvent.BundleCached.class);
    assertThat(((ComponentEvent.BundleCached) event).evidence().sources())
        .containsExactly(new SourceBytes("peer", SourceKind.TRUSTED, 10));
  }
}
