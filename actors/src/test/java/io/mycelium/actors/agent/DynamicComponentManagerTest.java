package io.mycelium.actors.agent;

import static io.mycelium.actors.agent.FakeBundles.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.agent.slot.IsolationPolicy;
import io.mycelium.actors.agent.slot.SlotException;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.fetch.BundleException;
import io.mycelium.runtime.lifecycle.LoadStage;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class DynamicComponentManagerTest extends ManagerFixture {
  @Test
  void ensure_ofWhatIsNowhere_fetchesAndLoadsWithEvidence() {
    ensure(1, 1);
    brain.expectMessage(new AgentReport.Downloading(1, bundles.download()));
    brain.expectMessage(new AgentReport.Verifying(1));
    assertThat(brain.expectMessageClass(AgentReport.Cached.class).evidence())
        .isEqualTo(bundles.evidence());
    assertThat(brain.expectMessageClass(AgentReport.Loaded.class).memoryBytes()).isEqualTo(77);
  }

  @Test
  void ensure_ofWhatIsCached_fetchesNothing() {
    bundles.cached = true;
    ensure(1, 1);
    brain.expectMessageClass(AgentReport.Loaded.class);
  }

  @Test
  void ensure_repeated_loadsOnceAndReportsAgain() {
    bundles.cached = true;
    ensure(1, 1);
    brain.expectMessageClass(AgentReport.Loaded.class);
    ensure(1, 2);
    brain.expectMessageClass(AgentReport.Loaded.class);
    assertThat(slots.loads).hasValue(1);
  }

  @Test
  void order_underAnOlderWriter_doesNothing() {
    bundles.cached = true;
    ensure(1, 5);
    brain.expectMessageClass(AgentReport.Loaded.class);
    ensure(2, 4);
    brain.expectNoMessage();
    assertThat(slots.loads).hasValue(1);
  }

  @Test
  void bundle_thatIsForged_isQuarantined() {
    bundles.failure = new BundleException(BundleException.Kind.FORGED, "chunk 3 is not");
    ensure(1, 1);
    brain.expectMessage(new AgentReport.Quarantined(1, "chunk 3 is not"));
    assertThat(slots.loads).hasValue(0);
  }

  @Test
  void bundle_thatNobodyHas_mayBeTriedAgain() {
    bundles.failure = new BundleException(BundleException.Kind.UNAVAILABLE, "no source");
    ensure(1, 1);
    brain.expectMessage(new AgentReport.LoadFailed(1, LoadStage.FETCH, "no source", true));
    bundles.failure = null;
    bundles.cached = true;
    ensure(1, 1);
    brain.expectMessage(new AgentReport.LoadFailed(1, LoadStage.FETCH, "no source", true));
    ensure(2, 1);
    brain.expectMessageClass(AgentReport.Loaded.class);
  }

  @Test
  void slot_whoseProcessDies_isReportedAndForgotten() {
    bundles.cached = true;
    slots.isolation = new IsolationPolicy.Choice(Isolation.PROCESS, "its manifest asks for it");
    ensure(1, 1);
    brain.expectMessage(new AgentReport.Isolated(1, Isolation.PROCESS, "its manifest asks for it"));
    brain.expectMessageClass(AgentReport.Loaded.class);

    slots.died.complete("its process ended with 137");

    brain.expectMessage(new AgentReport.Died(1, "its process ended with 137"));
    unload(1);
    brain.expectMessage(new AgentReport.Unloaded(1, 0, 0, 0));
  }

  @Test
  void slot_thatDoesNotEndItsStart_isReportedAsAStallToo() {
    bundles.cached = true;
    slots.failure = new SlotException("START_TIMED_OUT: ignores interrupts", true, null);
    ensure(1, 1);
    brain.expectMessage(new AgentReport.Stalled(1, "START_TIMED_OUT: ignores interrupts"));
    brain.expectMessageClass(AgentReport.LoadFailed.class);
  }

  @Test
  void slot_thatDoesNotStart_isReportedAsText() {
    bundles.cached = true;
    slots.failure = new SlotException("start threw: no port");
    ensure(1, 1);
    brain.expectMessage(
        new AgentReport.LoadFailed(1, LoadStage.LOAD, "start threw: no port", false));
  }

  @Test
  void unload_endsWithTheProof_andTheNextGenerationLoadsMeanwhile() {
    bundles.cached = true;
    ensure(1, 1);
    brain.expectMessageClass(AgentReport.Loaded.class);
    unload(1);
    ensure(2, 1);
    assertThat(brain.expectMessageClass(AgentReport.Loaded.class).generation()).isEqualTo(2);
    slots.proof(1).complete(new Slots.Proof.Unloaded(12, 34, 1));
    brain.expectMessage(new AgentReport.Unloaded(1, 12, 34, 1));
  }

  @Test
  void bundle_isUsedFromTheOrder_untilTheLastOfItsSlotsIsGone() {
    bundles.cached = true;
    ensure(1, 1);
    brain.expectMessageClass(AgentReport.Loaded.class);
    assertThat(bundles.uses.holds(ROOT)).isTrue();
    ensure(2, 1);
    brain.expectMessageClass(AgentReport.Loaded.class);
    unload(1);
    slots.proof(1).complete(new Slots.Proof.Unloaded(1, 1, 1));
    brain.expectMessageClass(AgentReport.Unloaded.class);
    assertThat(bundles.uses.holds(ROOT)).isTrue();
    unload(2);
    slots.proof(2).complete(new Slots.Proof.Leaked("thread x"));
    brain.expectMessageClass(AgentReport.Leaked.class);
    assertThat(bundles.uses.holds(ROOT)).isFalse();
  }

  @Test
  void unload_thatLeaks_namesThePath() {
    bundles.cached = true;
    ensure(1, 1);
    brain.expectMessageClass(AgentReport.Loaded.class);
    unload(1);
    slots.proof(1).complete(new Slots.Proof.Leaked("thread x"));
    brain.expectMessage(new AgentReport.Leaked(1, "thread x"));
  }

  @Test
  void slot_thatLeaks_isCountedUntilItIsGone() {
    loadTwo();
    unload(1);
    slots.proof(1).complete(new Slots.Proof.Leaked("thread x"));
    brain.expectMessageClass(AgentReport.Leaked.class);
    time.timePasses(LOOK);
    Awaitility.await().until(() -> held().leakedBytes() == 77);
    assertThat(held().usedBytes()).isEqualTo(154);
    assertThat(held().slots()).extracting(slot -> slot.state()).contains("leaked");

    slots.gone.complete(null);
    time.timePasses(LOOK);
    Awaitility.await().until(() -> held().leakedBytes() == 0);
    assertThat(held().usedBytes()).isEqualTo(77);
  }

  private MemoryReading held() {
    MemoryReading now = reading.get();
    return now == null ? MemoryReading.nothingHeld(LIMITS) : now;
  }

  @Test
  void unload_ofWhatIsNotThere_isUnloaded() {
    unload(9);
    brain.expectMessage(new AgentReport.Unloaded(9, 0, 0, 0));
  }

  private void loadTwo() {
    bundles.cached = true;
    for (long generation = 1; generation <= 2; generation++) {
      ensure(generation, 1);
      brain.expectMessageClass(AgentReport.Loaded.class);
    }
  }

  /** Says that each slot is leased; like a provider of services, none of them runs a task. */
  private void leaseEverything() {
    for (long generation = 1; generation <= slots.loads.get(); generation++) {
      hold(generation, 1);
    }
  }

  private void hold(long generation, int leases) {
    manager.tell(
        new DynamicComponentManager.Order(
            new AgentCommand.Hold(COUNTER, generation, leases, 1, brain.ref())));
  }

  @Test
  void memory_aboveTheSoftLimit_asksForOneIdleSlotAlone() {
    loadTwo();
    time.timePasses(LOOK);

    Awaitility.await().until(() -> evicted.size() == 1);
    assertThat(evicted.peek())
        .startsWith("counter#1 memory: 154 bytes used, soft limit 150, target 100");
    assertThat(reading.get()).extracting(MemoryReading::usedBytes).isEqualTo(154L);
  }

  @Test
  void memory_inUse_isNotEvicted() {
    loadTwo();
    leaseEverything();
    time.timePasses(LOOK);

    Awaitility.await().until(() -> reading.get() != null);
    assertThat(reading.get()).extracting(MemoryReading::idleBytes).isEqualTo(0L);
    assertThat(evicted).isEmpty();

    hold(2, 0);
    time.timePasses(LOOK);
    Awaitility.await().until(() -> evicted.size() == 1);
    assertThat(evicted.peek()).startsWith("counter#2 memory: 154 bytes used");
  }

  @Test
  void load_withoutRoom_waitsUntilAnIdleSlotHasLeft() {
    loadTwo();
    slots.demand = 100;
    ensure(3, 1);
    Awaitility.await().until(() -> evicted.size() == 1);
    assertThat(evicted.peek()).startsWith("counter#1 memory: needed for counter 1.0.0");
    brain.expectNoMessage();

    unload(1);
    slots.proof(1).complete(new Slots.Proof.Unloaded(1, 77, 1));

    brain.expectMessageClass(AgentReport.Unloaded.class);
    assertThat(brain.expectMessageClass(AgentReport.Loaded.class).generation()).isEqualTo(3);
  }

  @Test
  void load_thatWaitsForTooLong_isRefusedAndSaysSo() {
    loadTwo();
    slots.demand = 100;
    ensure(3, 1);
    Awaitility.await().until(() -> evicted.size() == 1);
    nanos.set(Duration.ofSeconds(61).toNanos());
    time.timePasses(LOOK);

    AgentReport.LoadFailed failed = brain.expectMessageClass(AgentReport.LoadFailed.class);
    assertThat(failed.stage()).isEqualTo(LoadStage.MEMORY);
    assertThat(failed.reason()).contains("no memory became free within PT1M");
  }

  @Test
  void load_withAllInUse_isRefusedWithTheFiguresAndEvictsNothing() {
    loadTwo();
    leaseEverything();
    slots.demand = 100;
    ensure(3, 1);

    AgentReport.LoadFailed failed = brain.expectMessageClass(AgentReport.LoadFailed.class);
    assertThat(failed.stage()).isEqualTo(LoadStage.MEMORY);
    assertThat(failed.reason())
        .isEqualTo(
            "counter 1.0.0 takes 100 bytes of memory: 100 more bytes do not fit: 154 used,"
                + " of which 0 idle, hard limit 200 of all components");
    assertThat(evicted).isEmpty();
  }

  @Test
  void programs_beside_countOnlyForTheirPublisher_andAreNotFreedByAnEviction() {
    bundles.cached = true;
    slots.programs = 150;
    ensure(1, 1);
    assertThat(brain.expectMessageClass(AgentReport.Loaded.class).memoryBytes()).isEqualTo(227);
    unload(1);
    slots.proof(1).complete(new Slots.Proof.Unloaded(1, 77, 1));
    brain.expectMessageClass(AgentReport.Unloaded.class);

    slots.programs = 120;
    ensure(2, 1);
    brain.expectMessageClass(AgentReport.Loaded.class);
    slots.demand = 90;
    slots.publisher = "p";
    ensure(3, 1);
    brain.expectMessageClass(AgentReport.Loaded.class);
    slots.demand = 10;
    ensure(4, 1);

    assertThat(brain.expectMessageClass(AgentReport.LoadFailed.class).reason())
        .contains(
            "more bytes do not fit: 197 used, of which 77 idle, hard limit 100 of publisher p");
    assertThat(evicted).isEmpty();
  }

  @Test
  void load_beyondTheQuotaOfItsPublisher_isRefusedWhereOthersMayLoad() {
    slots.publisher = "p";
    bundles.cached = true;
    ensure(1, 1);
    brain.expectMessageClass(AgentReport.Loaded.class);
    leaseEverything();
    ensure(2, 1);
    assertThat(brain.expectMessageClass(AgentReport.LoadFailed.class).reason())
        .contains("77 more bytes do not fit")
        .contains("hard limit 100 of publisher p");

    slots.publisher = "q";
    ensure(3, 1);
    assertThat(brain.expectMessageClass(AgentReport.Loaded.class).generation()).isEqualTo(3);
  }

  @Test
  void reload_soonAfterAnEviction_isCountedAsRegretted_howeverOftenItWasAskedFor() {
    loadTwo();
    time.timePasses(LOOK);
    time.timePasses(LOOK);
    Awaitility.await().until(() -> evicted.size() == 2);
    assertThat(reading.get()).extracting(MemoryReading::evictions).isEqualTo(0L);
    unload(1);
    slots.proof(1).complete(new Slots.Proof.Unloaded(1, 77, 1));
    brain.expectMessageClass(AgentReport.Unloaded.class);

    ensure(3, 1);
    brain.expectMessageClass(AgentReport.Loaded.class);
    unload(2);
    slots.proof(2).complete(new Slots.Proof.Unloaded(1, 77, 1));
    brain.expectMessageClass(AgentReport.Unloaded.class);
    time.timePasses(LOOK);

    Awaitility.await()
        .untilAsserted(
            () -> assertThat(reading.get()).extracting(MemoryReading::regretted).isEqualTo(1L));
    assertThat(reading.get()).extracting(MemoryReading::evictions).isEqualTo(1L);
  }
}
