package io.mycelium.runtime.process.child;

import io.mycelium.api.Members;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.Registration;
import io.mycelium.runtime.process.protocol.FacilityPorts;
import java.util.List;
import java.util.function.Consumer;

/** The nodes of the fleet as a child sees them. */
final class ProxyMembers implements Members {
  private final FacilityPorts.Nodes nodes;
  private final FacilityPorts.Nodes oneWay;
  private final ChildWatches watches;

  ProxyMembers(Calls calls, ChildWatches watches) {
    this.nodes = calls.port(Facility.MEMBERS, FacilityPorts.Nodes.class);
    this.oneWay = calls.oneWay(Facility.MEMBERS, FacilityPorts.Nodes.class);
    this.watches = watches;
  }

  @Override
  public Member self() {
    return nodes.self();
  }

  @Override
  public List<Member> all() {
    return nodes.all();
  }

  @Override
  public Registration onChange(Consumer<List<Member>> listener) {
    return watches.members(listener, nodes::watchMembers, oneWay::unwatch);
  }
}
