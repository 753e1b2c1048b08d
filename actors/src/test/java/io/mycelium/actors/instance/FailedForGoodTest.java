package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.api.Version;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import io.mycelium.runtime.lifecycle.LoadStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node on which a release can't work sends tasks to others, and lets none of them wait. */
class FailedForGoodTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final LiveInstance instance = new LiveInstance(ACTORS);

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void aTaskCame() {
    instance.publish("1.0.0");
    instance.acquire("first", 1);
  }

  @Test
  void nextTask_afterAFailureThatLasts_isSentElsewhereAtOnce() {
    instance.fails(LoadStage.UNENTITLED, "no key of its group");
    assertThat(instance.refused().retryable()).isFalse();

    instance.acquire("second", 1);
    assertThat(instance.refused().retryable()).isFalse();
    instance.restartsWith("1.0.0");
    instance.acquire("third", 1);
    assertThat(instance.refused().retryable()).isFalse();
  }

  @Test
  void nextTask_whereAStartHasFailed_isToldSoAtOnce() {
    instance.fails(LoadStage.LOAD, "the database is away");
    assertThat(instance.refused().kind()).isEqualTo(LeaseVerdict.Kind.LOAD_FAILED);

    instance.acquire("second", 1);
    LeaseReply.Refused second = instance.refused();
    assertThat(second.kind()).isEqualTo(LeaseVerdict.Kind.LOAD_FAILED);
    assertThat(second.retryable()).isFalse();
    assertThat(second.reason()).contains("the database is away");
  }

  @Test
  void nextTask_afterTheBundleWasRemoved_isStillToldWhyItFailed() {
    Version version = Version.parse("1.0.0");
    instance.fails(LoadStage.LOAD, "the database is away");
    instance.refused();
    instance.tell(new AgentReport.Removed(version, FakeReleases.rootOf(version), 10, ""));

    instance.acquire("second", 1);
    assertThat(instance.refused().reason()).contains("failed 1 times (the database is away)");
  }

  @Test
  void nextTask_whereMemoryWasShort_waitsForIt() {
    instance.fails(LoadStage.MEMORY, "all is in use");
    assertThat(instance.refused().retryable()).isFalse();

    instance.acquire("second", 1);
    assertThat(instance.refused().retryable()).isTrue();
  }

  @Test
  void lateFailureOfAFetch_leavesTheBundleThatALaterSlotHasCached() {
    long first = instance.last().generation();
    instance.acquire("suspect", 3, "its node died twice");
    instance.works();

    instance.tell(new AgentReport.LoadFailed(first, LoadStage.FETCH, "no source", true));

    assertThat(instance.last().generation()).isGreaterThan(first);
    assertThat(instance.state().bundles())
        .extracting(Bundle::phase)
        .containsExactly(Bundle.Phase.CACHED);
  }

  @Test
  void fetch_thatEndsAfterARemoval_isRecorded() {
    Version version = Version.parse("1.0.0");
    instance.fails(LoadStage.LOAD, "the database is away");
    instance.tell(new AgentReport.Removed(version, FakeReleases.rootOf(version), 10, ""));

    instance.tell(
        new AgentReport.Fetched(
            new CachedVersion(version, FakeReleases.rootOf(version), 10), null));

    assertThat(instance.state().bundles())
        .extracting(Bundle::phase)
        .containsExactly(Bundle.Phase.CACHED);
  }
}
