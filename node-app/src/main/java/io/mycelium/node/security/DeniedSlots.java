package io.mycelium.node.security;

import io.mycelium.actors.agent.memory.MemoryReading.SlotMemory;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.api.task.PolicyFacts;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.memory.SlotKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** Unloads, once they are idle, the slots that were loaded before a policy that denies them. */
public final class DeniedSlots {

  private final PolicyGate gate;
  private final PolicyFacts facts;
  private final NodeId node;
  private final Map<SlotKey, Optional<String>> denials = new HashMap<>();

  /** The last load of each release that asked for more than its manifest and the settings do. */
  private final Map<String, Wanted> raised = new ConcurrentHashMap<>();

  private long version;

  /** For the slots of one node. */
  public DeniedSlots(PolicyGate gate, PolicyFacts facts, NodeId node) {
    this.gate = gate;
    this.facts = facts;
    this.node = node;
  }

  /** Notes the tier that a load asks for, which a memory reading does not show. */
  void loading(Wanted wanted) {
    if (wanted.isolation() != Isolation.LAYER) {
      raised.put(wanted.component() + "@" + wanted.version(), wanted);
    }
  }

  /** Asks about each slot once for each version of the policy. Blocks. */
  public synchronized void evict(List<SlotMemory> slots, BiConsumer<SlotKey, String> evict) {
    // Until a first load or task has read the policy, asking for its version needs the journal.
    long current = slots.isEmpty() ? 0 : gate.version();
    if (current != version) {
      denials.clear();
      version = current;
    }
    if (current != 0) {
      denials.keySet().retainAll(slots.stream().map(SlotMemory::slot).toList());
      for (SlotMemory slot : slots) {
        denials
            .computeIfAbsent(slot.slot(), _ -> denial(slot))
            .ifPresent(why -> evict.accept(slot.slot(), why));
      }
    }
  }

  private Optional<String> denial(SlotMemory slot) {
    Wanted last = raised.get(slot.slot().component() + "@" + slot.version());
    Isolation tier =
        last != null && last.generation() == slot.slot().generation()
            ? last.isolation()
            : Isolation.LAYER;
    return facts
        .registry()
        .manifest(slot.slot().component(), slot.version())
        .filter(_ -> slot.state().equals("loaded"))
        .flatMap(release -> gate.denial(facts.ofLoad(release.manifest(), tier, node)));
  }
}
