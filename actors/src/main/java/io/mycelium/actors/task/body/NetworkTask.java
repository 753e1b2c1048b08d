package io.mycelium.actors.task.body;

import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The body of a task. Each kind states what it loads; the first of these runs the operation. */
public sealed interface NetworkTask {
  /** The component that runs each kind of task, except the kind that names it. */
  Map<String, String> COMPONENT_OF_KIND =
      Map.of(
          "network-coordination",
          "network-services",
          "manage-storage",
          "storage-management",
          "host-virtual-machine",
          "vm-manager");

  /** The operation, its input and what it demands of a node. */
  Work work();

  /** The components that an attempt leases, all on one node; never empty, each once. */
  List<Need> loads();

  /** The same kind and components with other work. */
  default NetworkTask with(Work other) {
    return switch (this) {
      case HostVirtualMachine(var vmManager, var distributedRam, _) ->
          new HostVirtualMachine(vmManager, distributedRam, other);
      case ManageStorage(var range, _) -> new ManageStorage(range, other);
      case NetworkCoordination(var range, _) -> new NetworkCoordination(range, other);
      case RunComponent(var component, var range, _) -> new RunComponent(component, range, other);
    };
  }

  /** The releases and settings that its job or run has fixed; null for none. */
  default @Nullable Baseline baseline() {
    return work().options().baseline();
  }

  /** The same task with another baseline, or with none. */
  default NetworkTask withBaseline(@Nullable Baseline other) {
    return with(work().with(work().options().with(other)));
  }

  /** A component in a range of versions. */
  record Need(ComponentId component, VersionRange range) {
    /** Whether the lease meets this need. */
    public boolean isMetBy(Lease lease) {
      return lease.component().equals(component) && range.contains(lease.version());
    }

    @Override
    public String toString() {
      return component + " " + range;
    }
  }

  /** Runs a virtual machine, with memory that other nodes may share. */
  @EventType(name = "network-task.host-virtual-machine", version = 2)
  record HostVirtualMachine(VersionRange vmManager, VersionRange distributedRam, Work work)
      implements NetworkTask {
    @Override
    public List<Need> loads() {
      return List.of(
          new Need(new ComponentId("vm-manager"), vmManager),
          new Need(new ComponentId("distributed-ram"), distributedRam));
    }
  }

  /** Manages storage of the fleet. */
  @EventType(name = "network-task.manage-storage", version = 2)
  record ManageStorage(VersionRange storageManagement, Work work) implements NetworkTask {
    @Override
    public List<Need> loads() {
      return List.of(new Need(new ComponentId("storage-management"), storageManagement));
    }
  }

  /** Coordinates networks of the fleet. */
  @EventType(name = "network-task.network-coordination", version = 2)
  record NetworkCoordination(VersionRange networkServices, Work work) implements NetworkTask {
    @Override
    public List<Need> loads() {
      return List.of(new Need(new ComponentId("network-services"), networkServices));
    }
  }

  /** Runs an operation of any component. */
  @EventType(name = "network-task.run-component", version = 2)
  record RunComponent(ComponentId component, VersionRange range, Work work) implements NetworkTask {
    @Override
    public List<Need> loads() {
      Baseline fixed = baseline();
      return List.of(
          new Need(component, fixed == null ? range : VersionRange.exactly(fixed.version())));
    }
  }
}
