package io.mycelium.actors.agent.memory;

import io.mycelium.actors.agent.slot.HeldSlot;
import io.mycelium.actors.agent.slot.SlotTable;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.memory.SlotKey;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Admits the loads that fit into memory. Others wait a limited time for idle slots to be unloaded,
 * or are refused. Not thread-safe.
 */
public final class LoadGate {
  /** Receives the outcome of a load's admission. */
  public interface Outcomes {
    /** The load fits into memory. */
    void load(SlotKey key, HeldSlot slot);

    /** The load does not fit, and waiting will not help. */
    void refuse(SlotKey key, String reason);

    /** The load is no longer wanted. */
    void callOff(SlotKey key, HeldSlot slot);
  }

  private final MemoryPorts memory;
  private final MemoryKeeper keeper;
  private final SlotTable slots;
  private final Function<Wanted, Slots.Demand> demand;
  private final LongSupplier nanos;
  private final Outcomes outcomes;

  /**
   * Creates the gate of a node.
   *
   * @param demand estimates the memory of a load
   * @param nanos a monotonic clock
   */
  public LoadGate(
      MemoryPorts memory,
      MemoryKeeper keeper,
      SlotTable slots,
      Function<Wanted, Slots.Demand> demand,
      LongSupplier nanos,
      Outcomes outcomes) {
    this.memory = memory;
    this.keeper = keeper;
    this.slots = slots;
    this.demand = demand;
    this.nanos = nanos;
    this.outcomes = outcomes;
  }

  /** A slot whose bundle is on disk wants to be loaded. */
  public void enter(SlotKey key, HeldSlot slot) {
    long now = nanos.getAsLong();
    switch (keeper.ask(key, slot, slots, demand.apply(slot.wanted), now)) {
      case MemoryKeeper.Verdict.Fits() -> {
        slot.waitingSinceNanos = null;
        outcomes.load(key, slot);
      }
      case MemoryKeeper.Verdict.Waits(Map<SlotKey, String> evict) -> {
        if (slot.waitingSinceNanos == null) {
          slot.waitingSinceNanos = now;
        }
        evict(evict);
      }
      case MemoryKeeper.Verdict.Refused(String reason) -> outcomes.refuse(key, reason);
    }
  }

  /** Requests any evictions that are due, retries waiting loads, and publishes a reading. */
  public void look() {
    evict(keeper.excess(slots, nanos.getAsLong()));
    tryWaiting();
    memory.reading().accept(keeper.reading(slots));
  }

  private void evict(Map<SlotKey, String> chosen) {
    chosen.forEach((key, reason) -> memory.evict().ask(key.component(), key.generation(), reason));
  }

  /** Retries the waiting loads in the order of their keys, since memory may have become free. */
  public void tryWaiting() {
    Map<SlotKey, Long> waiting = new TreeMap<>();
    slots.forEach(
        (key, slot) -> {
          if (slot.waitingSinceNanos != null) {
            waiting.put(key, slot.waitingSinceNanos);
          }
        });
    waiting.forEach(this::tryAgain);
  }

  private void tryAgain(SlotKey key, long sinceNanos) {
    HeldSlot slot = slots.get(key);
    if (slot == null) {
      return;
    }
    Duration limit = memory.settings().waitLimit();
    if (slot.unload != null) {
      outcomes.callOff(key, slot);
    } else if (nanos.getAsLong() - sinceNanos > limit.toNanos()) {
      outcomes.refuse(key, "no memory became free within %s; all is in use".formatted(limit));
    } else {
      enter(key, slot);
    }
  }
}
