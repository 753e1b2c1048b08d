package io.mycelium.actors.agent;

import io.mycelium.actors.agent.slot.SlotTable;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.lifecycle.CachedVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The part of a component's inventory that is read from the disk. */
record OnDisk(
    List<CachedVersion> holdings, Set<Digest> roots, Optional<AgentReport.EndedNode> ended) {
  /** Reads the disk; blocks. */
  static OnDisk of(ComponentId component, Bundles bundles, LastEnd lastEnd) {
    return new OnDisk(bundles.holdings(component), bundles.roots(), lastEnd.take(component));
  }

  /** Answers the order, with the slots as they are now. */
  void report(AgentCommand.Inventory order, SlotTable slots) {
    ended.ifPresent(order.replyTo()::tell);
    slots.reportMayDefer(order.component(), order.replyTo());
    List<AgentReport.LoadedSlot> loaded = slots.working(order.component());
    order.replyTo().tell(new AgentReport.InventoryIs(loaded, holdings, roots, order.writer()));
  }
}
