package io.mycelium.node.context;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.node.wiring.NodeContext;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The reserved ports of all nodes, as {@link FleetEndpoints} stores them. Calls block. */
public record ReservedPorts(Supplier<KeyValueStore> store) {
  /** The ports of a member's fleet. */
  public static ReservedPorts of(NodeContext context) {
    return new ReservedPorts(() -> context.store("ports", "node:" + context.node()));
  }

  /** Releases the ports of a removed node. */
  public void releaseAll(NodeId node) {
    for (KeyValueStore.Entry entry : store.get().list(node + "/")) {
      var _ = store.get().delete(entry.key(), entry.version());
    }
  }

  /** The number of ports at each address that a node advertises. */
  public Map<String, Long> countByHost(Function<NodeId, Optional<String>> hosts) {
    return store.get().list("").stream()
        .flatMap(entry -> hosts.apply(FleetEndpoints.node(entry)).stream())
        .collect(Collectors.groupingBy(host -> host, TreeMap::new, Collectors.counting()));
  }
}
