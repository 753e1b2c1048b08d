package io.mycelium.actors.agent.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.peer.Ticket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class PeerEndpointWireTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final NodeId NODE = new NodeId("ab".repeat(32));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private static final PeerEndpoint.Holding.Offered OFFERED =
      new PeerEndpoint.Holding.Offered(
          NODE,
          "127.0.0.11",
          7001,
          new Ticket("0f".repeat(16)),
          true,
          List.of(new byte[] {1, 2}),
          List.of(NODE),
          true);

  @Test
  void documentation_showsTheOffer() throws IOException {
    byte[] wire =
        SerializationExtension.get(Adapter.toClassic(ACTORS.system())).serialize(OFFERED).get();

    assertThat(Files.readString(Path.of("../docs/reference/data-plane.md")))
        .contains("```\n" + new CBORMapper().readTree(wire) + "\n```\n");
  }

  @Test
  void offer_whereNobodyCanConnect_isNotRead() throws IOException {
    assertThatThrownBy(() -> read("dataPort", new IntNode(70_000)))
        .hasStackTraceContaining("port 70000 of a data plane is not in 1 to 65535");
    assertThatThrownBy(() -> read("host", NullNode.getInstance())).hasStackTraceContaining("host");
    assertThatThrownBy(() -> read("host", new TextNode("localhost")))
        .hasStackTraceContaining("'localhost', which is not an IP address");
    assertThat(read("host", new TextNode("127.0.0.12"))).isInstanceOf(PeerEndpoint.Holding.class);
    assertThat(read("host", new TextNode("2001:db8::1"))).isInstanceOf(PeerEndpoint.Holding.class);
  }

  /** The offer as it is read when one of its fields has that value. */
  private static Object read(String field, JsonNode value) throws IOException {
    return read(wire -> wire.set(field, value));
  }

  private static Object read(Consumer<ObjectNode> change) throws IOException {
    Serialization serialization = SerializationExtension.get(Adapter.toClassic(ACTORS.system()));
    var serializer = (SerializerWithStringManifest) serialization.findSerializerFor(OFFERED);
    CBORMapper mapper = new CBORMapper();
    ObjectNode wire = (ObjectNode) mapper.readTree(serialization.serialize(OFFERED).get());
    change.accept(wire);
    return serialization
        .deserialize(
            mapper.writeValueAsBytes(wire), serializer.identifier(), serializer.manifest(OFFERED))
        .get();
  }

  @Test
  void messages_crossTheWire() {
    TestProbe<PeerEndpoint.Holding> reply = ACTORS.createTestProbe();
    TestProbe<PeerEndpoint.Noted> noted = ACTORS.createTestProbe();
    TestProbe<PeerEndpoint.Inventory> inventory = ACTORS.createTestProbe();
    RoundTrips.verify(
        ACTORS.system(),
        PeerEndpoint.Command.class,
        List.of(
            new PeerEndpoint.Command.AskHolding(Digest.of(new byte[] {1}), reply.getRef()),
            new PeerEndpoint.Command.AskHoldingFor(
                new NodeId("1".repeat(64)), Digest.of(new byte[] {1}), reply.getRef()),
            new PeerEndpoint.Command.AskNote(Digest.of(new byte[] {1}), 7, noted.getRef()),
            new PeerEndpoint.Command.AskInventory(inventory.getRef())));
    RoundTrips.verify(
        ACTORS.system(),
        PeerEndpoint.Inventory.class,
        List.of(new PeerEndpoint.Inventory(Set.of(1L, Long.MIN_VALUE))));
    RoundTrips.verify(
        ACTORS.system(), PeerEndpoint.Noted.class, List.of(new PeerEndpoint.Noted(new byte[] {1})));
    RoundTrips.verify(
        ACTORS.system(),
        PeerEndpoint.Holding.class,
        List.of(
            OFFERED,
            new PeerEndpoint.Holding.NotHeld(NODE, List.of(NODE)),
            new PeerEndpoint.Holding.Refused(NODE, "too many")));
  }
}
