package io.mycelium.node.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Endpoints;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.settings.EndpointSettings;
import io.mycelium.runtime.port.FreePorts;
import io.mycelium.runtime.port.PortNames;
import java.net.InetAddress;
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
      public void release(String name) {
        released(key(self, component, name));
      }

      @Override
      public Optional<Endpoints.Address> find(NodeId node, String name) {
        return store
            .get()
            .get(key(node, component, name))
            .filter(entry -> !entry.deleted())
            .flatMap(entry -> host(node).map(host -> new Endpoints.Address(host, port(entry))));
      }
    };
  }

  private static String key(NodeId node, ComponentId component, String name) {
    return node + "/" + component + "/" + PortNames.checked("port name", name);
  }

  /** Only this node writes its keys, so the lock keeps two names from getting one port. */
  private synchronized int reserved(String key) {
    Optional<KeyValueStore.Entry> known = store.get().get(key);
    if (known.isPresent() && !known.get().deleted() && range.contains(port(known.get()))) {
      return port(known.get());
    }
    long version = known.map(KeyValueStore.Entry::version).orElse(0L);
    while (true) {
      int port = free(key + "#" + version, takenByOthers(key));
      switch (store.get().put(key, Integer.toString(port).getBytes(UTF_8), version)) {
        case KeyValueStore.WriteResult.Conflict(long actual) -> version = actual;
        case KeyValueStore.WriteResult.Written(long written) -> {
          // Of two nodes that chose one port at the same time, at least one sees the other here.
          if (!takenByOthers(key).contains(port)) {
            return port;
          }
          version = written;
        }
      }
    }
  }

  private synchronized void released(String key) {
    long version = 0;
    while (store.get().delete(key, version)
        instanceof KeyValueStore.WriteResult.Conflict(long actual)) {
      version = actual;
    }
  }

  /** The ports of all other keys of the nodes at this address, bound or not. */
  private Set<Integer> takenByOthers(String key) {
    Optional<String> here = hosts.apply(self);
    return store.get().list("").stream()
        .filter(entry -> !entry.key().equals(key) && hosts.apply(node(entry)).equals(here))
        .map(FleetEndpoints::port)
        .collect(Collectors.toSet());
  }

  static NodeId node(KeyValueStore.Entry entry) {
    return new NodeId(entry.key().substring(0, entry.key().indexOf('/')));
  }

  /** Starts at the seed's digest, so that nodes which share an address rarely choose the same. */
  private int free(String seed, Set<Integer> taken) {
    long start = Digest.of(seed.getBytes(UTF_8)).hex().hashCode();
    int size = range.lastPort() - range.firstPort() + 1;
    return IntStream.range(0, size)
        .map(i -> range.firstPort() + Math.floorMod(start + i, size))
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
