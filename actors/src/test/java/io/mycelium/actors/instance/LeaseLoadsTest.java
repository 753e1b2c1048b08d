package io.mycelium.actors.instance;

import static io.mycelium.actors.instance.FakeReleases.rootOf;
import static io.mycelium.actors.instance.LeaseModel.INCARNATION;
import static io.mycelium.actors.instance.LeaseModel.ONE;
import static io.mycelium.actors.instance.LeaseModel.TWO;
import static io.mycelium.actors.instance.LeaseModel.granted;
import static io.mycelium.actors.instance.LeaseModel.holder;
import static io.mycelium.actors.instance.LeaseModel.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentEvent.DiscoveryStarted;
import io.mycelium.runtime.lifecycle.ComponentEvent.LoadStarted;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import io.mycelium.runtime.lifecycle.LeaseVerdict.Await;
import io.mycelium.runtime.lifecycle.LoadStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The slot that a request for a lease loads or waits for. */
final class LeaseLoadsTest {
  private static final long RETRY_AT_MS = 1_000;

  private final LeaseModel instance = new LeaseModel();

  @Test
  void requests_forAVersionThatIsNotThere_shareOneDownloadAndLoad() {
    instance.publish(ONE);

    assertThat(instance.acquire("a")).isEqualTo(new Await(1));
    assertThat(instance.acquire("b")).isEqualTo(new Await(1));
    assertThat(instance.draft.events())
        .containsExactly(
            new DiscoveryStarted(ONE, rootOf(ONE), 1), new LoadStarted(ONE, 1, rootOf(ONE), 1));
    assertThat(instance.publish(TWO).acquire("c")).isEqualTo(new Await(2));
  }

  @Test
  void request_forABundleOnDisk_loadsItWithoutADownload() {
    assertThat(instance.cache(ONE).acquire("a")).isEqualTo(new Await(1));
    assertThat(instance.draft.events()).noneMatch(DiscoveryStarted.class::isInstance);
  }

  @Test
  void request_forAQuarantinedBundle_isRefusedForGood() {
    LeaseVerdict.Refuse refusal = refused(instance.quarantine(ONE).acquire("a"));

    assertThat(refusal.kind()).isEqualTo(LeaseVerdict.Kind.LOAD_FAILED);
    assertThat(instance.loading()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void request_afterAFailedLoad_isRefusedWithItsReason_untilTheRetryTime(boolean retryable) {
    instance.cache(ONE).acquire("a");
    failLoad(ONE, retryable);
    instance.nowMs = RETRY_AT_MS - 1;
    assertThat(refused(instance.acquire("a")).retryable()).isEqualTo(retryable);
    assertThat(refused(instance.acquire("a")).reason()).contains("(no main class)");

    instance.draft.add(new ComponentEvent.BundleRemoved(ONE, rootOf(ONE), 1, ""));
    assertThat(refused(instance.acquire("a")).reason()).contains("(no main class)");

    instance.nowMs = RETRY_AT_MS;
    assertThat(instance.acquire("a")).isEqualTo(new Await(2));
    assertThat(instance.state().bundles().getFirst().phase()).isEqualTo(Bundle.Phase.DISCOVERING);
  }

  @Test
  void request_whileTheNewestVersionIsUnusable_getsAnOlderOneOnlyByItsRangeOrAPin() {
    instance.activate(ONE).quarantine(TWO);
    assertThat(instance.acquire("a")).isInstanceOf(LeaseVerdict.Refuse.class);
    assertThat(granted(instance.acquire("b", VersionRange.exactly(ONE))).version()).isEqualTo(ONE);

    instance.releases.pin(ONE);
    assertThat(granted(instance.acquire("a")).version()).isEqualTo(ONE);
  }

  @Test
  void request_atTheLimitOfSlots_loadsNothing() {
    for (int patch = 0; patch < ComponentState.MAX_LIVE_SLOTS; patch++) {
      instance.activate(Version.parse("0.1." + patch));
    }
    instance.cache(Version.parse("1.5.0")).publish(Version.parse("1.6.0"));

    assertThat(instance.acquire("a"))
        .isInstanceOfSatisfying(
            LeaseVerdict.Refuse.class, refusal -> assertThat(refusal.retryable()).isTrue());
    prepare(Version.parse("1.6.0"));
    assertThat(instance.loading()).isEmpty();
  }

  @Test
  void suspectedTask_getsAProcessOfItsOwn_whileOthersKeepTheLayer() {
    instance.activate(ONE);
    assertThat(acquireAsSuspect()).isEqualTo(new Await(2));
    instance.draft.add(new ComponentEvent.SlotActivated(2, 1, 1));

    assertThat(granted(acquireAsSuspect()).generation()).isEqualTo(2);
    assertThat(instance.state().slots().getLast().isolationReason()).isEqualTo("ended its node");
    assertThat(granted(instance.acquire("other")).generation()).isEqualTo(1);
  }

  @Test
  void suspectedTask_whoseComponentDoesNotLoadInAProcess_getsTheLayer() {
    instance.activate(ONE);
    acquireAsSuspect();
    failLoad(ONE, false);

    assertThat(granted(acquireAsSuspect()).generation()).isEqualTo(1);
  }

  @Test
  void replacement_preparedTwice_isLoadedOnce_andAQuarantinedOneNever() {
    Version quarantined = Version.parse("3.0.0");
    instance.cache(ONE).acquire("a");
    instance.publish(TWO).quarantine(quarantined);

    prepare(TWO);
    prepare(TWO);
    prepare(quarantined);

    assertThat(instance.loading()).containsExactly(ONE, TWO);
  }

  private LeaseVerdict acquireAsSuspect() {
    return instance.acquire(holder("suspect", 1), VersionRange.ANY, INCARNATION, "ended its node");
  }

  private void prepare(Version version) {
    instance.rules.prepare(
        instance.draft,
        instance.releases.exactly(Histories.ID.component(), version).orElseThrow(),
        instance.nowMs);
  }

  /** Fails the load of the last slot. */
  private void failLoad(Version version, boolean retryable) {
    instance.draft.add(
        new ComponentEvent.LoadFailed(
            version,
            instance.state().generation(),
            LoadStage.LOAD,
            "no main class",
            retryable,
            RETRY_AT_MS));
  }
}
