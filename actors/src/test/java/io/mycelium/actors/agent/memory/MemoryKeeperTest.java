package io.mycelium.actors.agent.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.FakeSlots;
import io.mycelium.actors.agent.slot.HeldSlot;
import io.mycelium.actors.agent.slot.SlotTable;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.fetch.BundleUses;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.memory.MemoryLimits;
import io.mycelium.runtime.memory.SlotKey;
import java.time.Duration;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

/** What the keeper makes of time; slots take 77 bytes each. */
class MemoryKeeperTest {
  private static final ComponentId COUNTER = new ComponentId("counter");
  private static final Duration RESIDENCY = Duration.ofSeconds(30);

  private final MemoryKeeper keeper =
      new MemoryKeeper(
          new MemorySettings(
              new MemoryLimits(50, 70, 1_000, RESIDENCY),
              Map.of(),
              Duration.ofSeconds(5),
              Duration.ofSeconds(60)));
  private final SlotTable slots = new SlotTable(new BundleUses());

  private HeldSlot load(long generation, String root, Duration at) {
    Wanted wanted =
        new Wanted(COUNTER, Version.parse("1.0.0"), Digest.ofHex(root.repeat(64)), generation);
    HeldSlot slot = new HeldSlot(wanted, TestInbox.<AgentReport>create().getRef(), at.toNanos());
    Slots.Loaded loaded = new FakeSlots().load(wanted);
    slot.loaded = loaded;
    slots.put(key(generation), slot);
    keeper.loaded(key(generation), slot, loaded, at.toNanos());
    return slot;
  }

  private static SlotKey key(long generation) {
    return new SlotKey(COUNTER, generation);
  }

  private static Duration seconds(long seconds) {
    return Duration.ofSeconds(seconds);
  }

  @Test
  void slot_whoseLongTaskHasJustEnded_staysForItsResidency() {
    HeldSlot slot = load(1, "a", seconds(0));
    keeper.held(key(1), slot, 1, seconds(0).toNanos());
    keeper.held(key(1), slot, 0, seconds(40).toNanos());

    assertThat(keeper.excess(slots, seconds(69).toNanos())).isEmpty();
    assertThat(keeper.excess(slots, seconds(70).toNanos())).containsOnlyKeys(key(1));
  }

  @Test
  void reload_soonAfterAnIdleSlotHasLeft_isCountedBesideThoseAfterEvictions() {
    HeldSlot first = load(1, "a", seconds(0));
    keeper.leaves(key(1), first, seconds(10).toNanos());
    load(2, "b", seconds(20));
    assertThat(keeper.reading(slots).idleRegretted()).as("another version").isZero();

    HeldSlot again = load(3, "a", seconds(70));
    assertThat(keeper.reading(slots).idleRegretted()).isEqualTo(1);
    assertThat(keeper.reading(slots).regretted()).isZero();

    keeper.leaves(key(3), again, seconds(80).toNanos());
    load(4, "a", seconds(141));
    assertThat(keeper.reading(slots).idleRegretted()).as("after more than a minute").isEqualTo(1);
  }
}
