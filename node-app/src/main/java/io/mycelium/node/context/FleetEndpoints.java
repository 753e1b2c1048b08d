package io.mycelium.node.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Endpoints;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.node.settings.EndpointSettings;
import io.mycelium.runtime.port.FreePorts;
import io.mycelium.runtime.port.PortNames;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The ports of components, in one key-value store under the keys {@code NODE/COMPONENT/NAME}. */
public final class FleetEndpoints {
  private final NodeId self;
  private final InetAddress bind;
  private final EndpointSettings range;
  private final Supplier<KeyValueStore> store;
  private final Function<NodeId, Optional<String>> hosts;

  /**
   * @param bind the address that this node listens on
   * @param hosts the addresses that nodes advertise
   */
  public FleetEndpoints(
      NodeId self,
      InetAddress bind,
      EndpointSettings range,
      Supplier<KeyValueStore> store,
      Function<NodeId, Optional<String>> hosts) {
    this.self = self;
    this.bind = bind;
    this.range = range;
    this.store = store;
    this.hosts = hosts;
  }

  /** The facility of a component. */
  public Endpoints of(ComponentId component) {
    return new Endpoints() {
      @Override
      public Optional<String> host(NodeId node) {
        return hosts.apply(node);
      }

      @Override
      public Endpoints.Address reserve(String name) {
        return new Endpoints.Address(bind.getHostAddress(), reserved(key(self, component, name)));
      }

      @Override
      public Optional<Endpoints.Address> find(NodeId node, String name) {
        return store
            .get()
            .get(key(node, component, name))
            .flatMap(entry -> host(node).map(host -> new Endpoints.Address(host, port(entry))));
      }
    };
  }

  private static String key(NodeId node, ComponentId component, String name) {
    return node + "/" + component + "/" + PortNames.checked("port name", name);
  }

  /** Only this node writes its keys, so the lock keeps two names from getting one port. */
  private synchronized int reserved(String key) {
    List<KeyValueStore.Entry> own = store.get().list(self + "/");
    Optional<KeyValueStore.Entry> known =
        own.stream().filter(entry -> entry.key().equals(key)).findAny();
    if (known.isPresent() && range.contains(port(known.get()))) {
      return port(known.get());
    }
    int port = free(key, own.stream().map(FleetEndpoints::port).collect(Collectors.toSet()));
    long version = known.map(KeyValueStore.Entry::version).orElse(0L);
    return store.get().put(key, Integer.toString(port).getBytes(UTF_8), version)
            instanceof KeyValueStore.WriteResult.Written
        ? port
        : reserved(key);
  }

  /** Starts at the key's hash, so that nodes which share an address rarely choose the same. */
  private int free(String key, Set<Integer> taken) {
    int size = range.lastPort() - range.firstPort() + 1;
    return IntStream.range(0, size)
        .map(i -> range.firstPort() + Math.floorMod((long) key.hashCode() + i, size))
        .filter(port -> !taken.contains(port) && FreePorts.tryBind(bind, port) != 0)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "no port from %d to %d is free: widen mycelium.endpoints"
                        .formatted(range.firstPort(), range.lastPort())));
  }

  private static int port(KeyValueStore.Entry entry) {
    return Integer.parseInt(new String(entry.value(), UTF_8));
  }
}
