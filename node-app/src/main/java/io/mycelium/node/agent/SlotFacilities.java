package io.mycelium.node.agent;

import io.mycelium.actors.keyvalue.FleetKeyValueStore;
import io.mycelium.actors.keyvalue.KeyValueWriter;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.node.metrics.ComponentMetrics;
import io.mycelium.node.wiring.LocalNode;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.identity.ComponentIdentity;
import io.mycelium.runtime.port.SlotPorts;
import io.mycelium.runtime.port.StreamPort;
import io.mycelium.runtime.program.Programs;
import io.mycelium.runtime.stream.StreamExchange;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The facilities that a node provides to a loaded component.
 *
 * @param fleetPorts the ports that a member runs itself, and that a worker reaches over its link
 */
record SlotFacilities(
    NodeContext context,
    ComponentMetrics metrics,
    Reputation opinions,
    Programs programs,
    StreamExchange streams,
    Function<Manifest, Map<Facility, Object>> fleetPorts) {

  /** The facilities for a new slot of a component. */
  NodeFacilities of(Manifest manifest) {
    ComponentId component = manifest.component();
    Logger log = LoggerFactory.getLogger("component." + component);
    return new NodeFacilities(
        (level, text) -> {
          switch (level) {
            case DEBUG -> log.debug("{}", text);
            case INFO -> log.info("{}", text);
            case WARN -> log.warn("{}", text);
            case ERROR -> log.error("{}", text);
          }
        },
        new FleetKeyValueStore(
            context.system(),
            context.entities(),
            component,
            new KeyValueWriter(context.node(), context.agent().incarnation())),
        context.live().of(component),
        metrics.open(component),
        new SporeMembers(context, opinions),
        programs.of(component, line -> log.warn("{}", line)),
        ports(manifest));
  }

  private SlotPorts ports(Manifest manifest) {
    StreamPort port = streams.port(manifest.component());
    Map<Facility, Object> ports = fleetPorts.apply(manifest);
    ports.put(Facility.MESSAGING, port);
    ports.put(Facility.HTTP, port);
    ports.put(Facility.IDENTITY, new ComponentIdentity(identity(), manifest.component()));
    return new SlotPorts(ports);
  }

  private ComponentIdentity.Node identity() {
    LocalNode self = context.self();
    InstantSource clock = InstantSource.system();
    return new ComponentIdentity.Node(
        self.tls().chain(),
        self.signer()::sign,
        key -> new NodeId(Digest.of(key).hex()),
        new AttestingNodes(
            self.certificates(),
            self.tls(),
            node ->
                context.reach().get().reachable().contains(node)
                    || context.workers().connected(node).isPresent(),
            clock),
        clock);
  }
}
