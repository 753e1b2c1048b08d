package io.mycelium.node.context;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Endpoints;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.SparePorts;
import io.mycelium.machine.settings.EndpointSettings;
import io.mycelium.node.problem.Caps;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class FleetEndpointsTest {
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();
  private static final NodeId ONE = new NodeId("a1".repeat(32));
  private static final NodeId NEIGHBOUR = new NodeId("b2".repeat(32));
  private static final NodeId DISTANT = new NodeId("c3".repeat(32));

  private final MemoryStore store = new MemoryStore();

  private static Endpoints on(NodeId self, EndpointSettings range, Supplier<KeyValueStore> store) {
    return new FleetEndpoints(
            self, HOST, range, store, node -> Optional.of(node.equals(DISTANT) ? "far" : "near"))
        .of(new ComponentId("app"));
  }

  @Test
  void port_thatIsNotBound_isReservedOnceForEachAddress() {
    int port = SparePorts.next();
    EndpointSettings range = new EndpointSettings(port, port);

    assertThat(on(ONE, range, () -> store).reserve("raft").port()).isEqualTo(port);
    assertThat(on(ONE, range, () -> store).reserve("raft").port()).isEqualTo(port);
    assertThat(on(DISTANT, range, () -> store).reserve("raft").port()).isEqualTo(port);
    assertThatThrownBy(() -> on(NEIGHBOUR, range, () -> store).reserve("raft"))
        .hasMessageContaining("widen mycelium.endpoints");
    assertThat(on(NEIGHBOUR, range, () -> store).find(ONE, "raft"))
        .hasValue(new Endpoints.Address("near", port));
  }

  @Test
  void port_thatANeighbourChoseMeanwhile_isGivenUp() {
    String theirs = NEIGHBOUR + "/app/raft";
    Supplier<KeyValueStore> racing =
        () -> {
          store.get(ONE + "/app/raft").ifPresent(own -> store.put(theirs, own.value(), 0));
          return store;
        };

    int port = on(ONE, new EndpointSettings(7500, 7999), racing).reserve("raft").port();

    assertThat(new String(store.get(theirs).orElseThrow().value(), UTF_8))
        .isNotEqualTo(Integer.toString(port));
  }

  @Test
  void port_thatIsReleased_orOfARemovedNode_isFreeAndCountsNoMore() {
    int port = SparePorts.next();
    EndpointSettings range = new EndpointSettings(port, port);
    Endpoints one = on(ONE, range, () -> store);
    ReservedPorts all = new ReservedPorts(() -> store);
    one.reserve("raft");
    assertThat(Caps.ofPorts(all.countByHost(_ -> Optional.of("near")), range))
        .extracting(each -> each.problem().subject())
        .containsExactly("ports/near");

    one.release("raft");
    assertThat(one.find(ONE, "raft")).isEmpty();
    assertThat(on(NEIGHBOUR, range, () -> store).reserve("raft").port()).isEqualTo(port);
    all.releaseAll(NEIGHBOUR);

    assertThat(all.countByHost(_ -> Optional.of("near"))).isEmpty();
    assertThat(one.reserve("raft").port()).isEqualTo(port);
  }
}
