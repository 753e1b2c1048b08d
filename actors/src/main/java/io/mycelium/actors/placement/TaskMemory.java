package io.mycelium.actors.placement;

import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A task's use of the memory for components, by its declarations. Programs have their own memory.
 *
 * @param slotBytes the memory of each component of its attempt, which other tasks may share
 * @param ownBytes the option {@code memory-bytes} of its attempt
 * @param missingBytes the shortage on each eligible node; empty unless all have one
 */
public record TaskMemory(
    Map<ComponentId, Long> slotBytes, long ownBytes, Map<NodeId, Long> missingBytes) {
  /** No memory is held or missing. */
  public static final TaskMemory NONE = new TaskMemory(Map.of(), 0, Map.of());

  /** The memory that an attempt with these leases holds. */
  public static TaskMemory heldBy(List<Lease> leases, NetworkTask body, FleetView view) {
    return new TaskMemory(
        leases.stream()
            .flatMap(
                lease ->
                    view
                        .releases()
                        .resolve(lease.component(), VersionRange.exactly(lease.version()))
                        .stream())
            .filter(release -> release.memoryBytes() > 0)
            .collect(
                Collectors.toMap(ReleaseFacts::component, ReleaseFacts::memoryBytes, Math::max)),
        body.work().requirements().memoryBytes(),
        Map.of());
  }

  /**
   * The memory that a waiting task lacks. A cached bundle may be loaded already, and needs none.
   */
  public static TaskMemory missingOn(Set<NodeId> eligible, NetworkTask body, FleetView view) {
    Map<NodeId, Long> missing = new HashMap<>();
    for (FleetView.NodeFacts node : view.nodes()) {
      if (eligible.contains(node.node())) {
        long needed =
            body.work().requirements().memoryBytes()
                + releases(node.node(), body, view)
                    .filter(release -> !node.holdings().mayHold(release.root()))
                    .mapToLong(ReleaseFacts::memoryBytes)
                    .sum();
        if (needed <= node.capacity().memoryFreeBytes()) {
          return NONE;
        }
        missing.put(node.node(), needed - node.capacity().memoryFreeBytes());
      }
    }
    return new TaskMemory(Map.of(), 0, missing);
  }

  private static Stream<ReleaseFacts> releases(NodeId node, NetworkTask body, FleetView view) {
    List<ReleaseFacts> newest =
        body.loads().stream()
            .flatMap(need -> view.releases().resolve(need.component(), need.range()).stream())
            .toList();
    return newest.size() == body.loads().size()
            && Loads.on(node, body, newest, view.releases()) instanceof Loads.These loads
        ? loads.releases().stream()
        : Stream.empty();
  }
}
