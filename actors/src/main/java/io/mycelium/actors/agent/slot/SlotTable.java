package io.mycelium.actors.agent.slot;

import io.mycelium.actors.instance.AgentReport;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.fetch.BundleUses;
import io.mycelium.runtime.memory.SlotKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The slots of a node, by component and generation. */
public final class SlotTable {
  private final Map<SlotKey, HeldSlot> slots = new TreeMap<>();

  /** How many slots are remembered that may be gone by now. */
  private static final int MAX_KNOWN = 1_024;

  private final Map<SlotKey, Version> known = new LinkedHashMap<>();
  private final Map<SlotKey, AgentReport> failures = new HashMap<>();
  private final BundleUses uses;

  public SlotTable(BundleUses uses) {
    this.uses = uses;
  }

  public @Nullable HeldSlot get(SlotKey key) {
    return slots.get(key);
  }

  public void put(SlotKey key, HeldSlot slot) {
    uses.begin(slot.wanted.root());
    known.put(key, slot.wanted.version());
    while (known.size() > MAX_KNOWN) {
      SlotKey oldest = known.keySet().iterator().next();
      known.remove(oldest);
      failures.remove(oldest);
    }
    HeldSlot before = slots.put(key, slot);
    if (before != null) {
      uses.end(before.wanted.root());
    }
  }

  public @Nullable HeldSlot remove(SlotKey key) {
    HeldSlot removed = slots.remove(key);
    if (removed != null) {
      uses.end(removed.wanted.root());
    }
    return removed;
  }

  /** Removes a slot that has failed or died, and reports that. */
  public void fail(SlotKey key, AgentReport report) {
    HeldSlot slot = remove(key);
    if (slot != null) {
      known.put(key, slot.wanted.version());
      failures.put(key, report);
      slot.replyTo.tell(report);
    }
  }

  /** Repeats the report of a slot's failure, which may have been lost; false if there is none. */
  public boolean repeatFailure(SlotKey key, ActorRef<AgentReport> to) {
    AgentReport failure = failures.get(key);
    if (failure != null) {
      to.tell(failure);
    }
    return failure != null;
  }

  /** The version of a current or recent slot; null for an unknown slot. */
  @Nullable Version versionOf(SlotKey key) {
    return known.get(key);
  }

  public void forEach(BiConsumer<SlotKey, HeldSlot> action) {
    slots.forEach(action);
  }

  /** Whether a slot or a paused program uses this bundle, or is about to. */
  public boolean uses(Digest root) {
    return uses.holds(root);
  }

  /** Reports the component's running slots that want to be asked before they are replaced. */
  public void reportMayDefer(ComponentId component, ActorRef<AgentReport> to) {
    slots.forEach(
        (key, slot) -> {
          if (key.component().equals(component) && slot.runner != null && !slot.unloading) {
            slot.reportMayDefer(to);
          }
        });
  }

  /** The running slots of a component. */
  public List<AgentReport.LoadedSlot> working(ComponentId component) {
    List<AgentReport.LoadedSlot> working = new ArrayList<>();
    slots.forEach(
        (key, slot) -> {
          if (key.component().equals(component)
              && slot.runner != null
              && slot.loaded != null
              && !slot.unloading) {
            working.add(
                new AgentReport.LoadedSlot(
                    key.generation(),
                    slot.wanted.version(),
                    slot.runner,
                    slot.loaded.memoryBytes()));
          }
        });
    return working;
  }
}
