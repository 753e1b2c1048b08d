package io.mycelium.actors.instance;

import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentEvent.BundleFound;
import io.mycelium.runtime.lifecycle.ComponentEvent.BundleRemoved;
import io.mycelium.runtime.lifecycle.ComponentEvent.Incarnated;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseVoided;
import io.mycelium.runtime.lifecycle.ComponentEvent.NodeLost;
import io.mycelium.runtime.lifecycle.ComponentEvent.SlotLost;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.LoadDecisions;
import io.mycelium.runtime.lifecycle.LoadStage;
import io.mycelium.runtime.lifecycle.PendingEvents;
import io.mycelium.runtime.lifecycle.Slot;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The rules that reconcile an instance with a restart, loss or inventory of its node. */
final class Reconciling {
  private Reconciling() {}

  /** Records a restart of the node, which ends all leases and live slots. */
  static void incarnated(PendingEvents draft, long incarnation) {
    long known = draft.state().incarnation();
    if (incarnation < known) {
      draft.refuse("incarnated", "incarnation", incarnation, known, null);
    } else if (incarnation > known) {
      draft.add(new Incarnated(incarnation));
      abandon(draft, "node restarted as incarnation " + incarnation);
    }
  }

  /** Records the loss of the node, which ends all leases and live slots; idempotent. */
  static void lost(PendingEvents draft, long incarnation) {
    long known = draft.state().incarnation();
    if (incarnation < known) {
      draft.refuse("lost", "incarnation", incarnation, known, null);
    } else if (incarnation > draft.state().lost()) {
      draft.add(new NodeLost(incarnation));
      abandon(draft, "node was lost with incarnation " + incarnation);
    }
  }

  private static void abandon(PendingEvents draft, String reason) {
    draft.state().leases().forEach(lease -> draft.add(new LeaseVoided(lease, reason)));
    draft.state().liveSlots().forEach(slot -> lose(draft, slot, reason));
  }

  private static void lose(PendingEvents draft, Slot slot, String reason) {
    if (slot.phase() == Slot.Phase.LOADING) {
      boolean cached =
          draft
              .state()
              .bundle(slot.version())
              .filter(bundle -> bundle.phase() == Bundle.Phase.CACHED)
              .isPresent();
      draft.add(
          new ComponentEvent.LoadFailed(
              slot.version(),
              slot.generation(),
              cached ? LoadStage.LOAD : LoadStage.FETCH,
              reason,
              true,
              0));
    } else {
      draft.add(new SlotLost(slot.generation(), reason));
    }
  }

  /**
   * Reconciles the recorded slots and bundles with the node's inventory. Loading and unloading
   * slots are skipped, because their commands are sent again.
   */
  static void inventory(PendingEvents draft, Set<Long> loaded, AgentReport.InventoryIs inventory) {
    for (Slot slot : draft.state().liveSlots()) {
      if (slot.works() && !loaded.contains(slot.generation())) {
        String reason = "generation %d is not on the node".formatted(slot.generation());
        draft
            .state()
            .leasesOf(slot.generation())
            .forEach(lease -> draft.add(new LeaseVoided(lease, reason)));
        lose(draft, slot, reason);
      }
    }
    inventory.holdings().forEach(holding -> found(draft, holding));
    // The bundle of a live slot may have arrived since the disk was read, or be about to.
    LoadDecisions.removable(draft.state()).stream()
        .filter(bundle -> !inventory.roots().contains(bundle.root()))
        .forEach(
            bundle ->
                draft.add(
                    new BundleRemoved(
                        bundle.version(), bundle.root(), 0, "it is not on the disk any more")));
    LoadDecisions.unloadDrained(draft);
  }

  private static void found(PendingEvents draft, CachedVersion holding) {
    Optional<Bundle> bundle = draft.state().bundle(holding.version());
    boolean known =
        bundle
            .filter(is -> !is.phase().isAbsent())
            // A preheated bundle may have arrived before its arrival was persisted.
            .filter(is -> !Preheating.open(draft.state()).contains(is))
            .isPresent();
    if (!known && (bundle.isPresent() || draft.state().hasRoom())) {
      draft.add(new BundleFound(holding.version(), holding.root(), holding.contentBytes()));
    }
  }

  /** The generations that are loaded on the node but have no live slot in the state. */
  static List<Long> orphans(ComponentState state, Set<Long> loaded) {
    return loaded.stream()
        .filter(
            generation -> state.liveSlots().stream().noneMatch(is -> is.generation() == generation))
        .sorted()
        .toList();
  }
}
