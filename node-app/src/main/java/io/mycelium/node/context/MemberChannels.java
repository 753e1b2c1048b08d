package io.mycelium.node.context;

import io.mycelium.actors.spore.CardFacts;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.peer.NodeChannels;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.peer.Wire;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.rotation.PasswordChannel;
import io.mycelium.node.bundle.DataPlane;
import io.mycelium.node.link.Purposes;
import io.mycelium.node.rotation.KeyWiring;
import io.mycelium.node.secret.SecretKeys;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.stream.Link;
import io.mycelium.runtime.stream.StreamExchange;
import io.mycelium.runtime.stream.TimedLink;
import io.mycelium.runtime.stream.WireLink;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member's channels to other nodes: streams, replicas of services, and the key of secrets. */
public final class MemberChannels implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberChannels.class);
  private static final Duration KEY_LIMIT = Duration.ofSeconds(3);

  /** The gateway's side of the channels to and from workers. */
  public interface Workers {
    /** Opens a link to a worker. Blocks. */
    Link connect(NodeId worker, int purpose) throws IOException;

    /** Takes over a channel that a worker has opened. */
    void opened(int purpose, NodeId worker, Wire wire) throws IOException;
  }

  private final NodeContext context;
  private final DataPlane dataPlane;
  private final NodeChannels channels;
  private final StreamExchange streams;
  private final SecretKeys keys;
  private volatile @Nullable Workers gateway;
  private volatile BiConsumer<NodeId, Link> replicas = (_, link) -> link.close();

  /** Accepts channels on the data plane at once. */
  public MemberChannels(NodeContext context, DataPlane dataPlane, Transport transport) {
    this.context = context;
    this.dataPlane = dataPlane;
    this.channels =
        new NodeChannels(transport, DataPlane.mutualTls(context.self().tls()), this::opened);
    this.streams = new StreamExchange(node -> connect(node, Purposes.STREAMS), System::nanoTime);
    this.keys =
        new SecretKeys(
            context.folders().secretKeys(),
            this::keyOfPeers,
            key -> KeyWiring.spreadFirstKey(context, key));
    dataPlane.serve(channels);
  }

  /** The streams of this member's slots. */
  public StreamExchange streams() {
    return streams;
  }

  /** The keys of secrets, which are fetched from other members if necessary. */
  SecretKeys keys() {
    return keys;
  }

  /** Names the receiver of the links on which peers ask for replicas of services. */
  public void serveReplicas(BiConsumer<NodeId, Link> receiver) {
    replicas = receiver;
  }

  /** Names the gateway, which takes the channels of workers and opens those to them. */
  public void serveWorkers(Workers workers) {
    gateway = workers;
    dataPlane.started();
  }

  /** Opens a link to a member or a worker. Blocks. */
  public Link connect(NodeId node, int purpose) throws IOException {
    if (gateway != null && context.workers().connected(node).isPresent()) {
      return gateway.connect(node, purpose);
    }
    CardFacts facts = context.facts(node).orElseThrow(() -> new IOException("the node is unknown"));
    return link(
        node,
        channels.connect(node, new InetSocketAddress(facts.host(), facts.dataPort()), purpose));
  }

  /** A link over this wire, which ends when the node is revoked. */
  public Link link(NodeId node, Wire wire) {
    return new WireLink(wire, () -> !context.self().expulsion().revoked().has(node));
  }

  private void opened(int purpose, NodeId from, Wire wire) throws IOException {
    // INVARIANT: a worker gets none of the channels between members, such as the key of secrets.
    if (context.self().tls().isWorker(from.value())) {
      if (gateway == null) {
        throw new IOException("this member is starting");
      }
      gateway.opened(purpose, from, wire);
      return;
    }
    switch (purpose) {
      case Purposes.STREAMS -> streams.accept(from, link(from, wire));
      case Purposes.REPLICAS -> replicas.accept(from, link(from, wire));
      case Purposes.SECRET_KEY -> {
        try (Link link = link(from, wire)) {
          Optional<Digest> asked =
              link.read().filter(bytes -> bytes.length == Digest.BYTES).map(Digest::ofRaw);
          link.write(asked.flatMap(keys::held).orElse(new byte[0]));
        }
      }
      case Purposes.JOURNAL_PASSWORD -> {
        // A stolen authority can certify any key, so the certificate is not enough.
        if (FleetMember.readCopy(context.folders().root()).stream()
            .noneMatch(
                each ->
                    each.id().equals(from.value())
                        && !each.removed()
                        && !each.hasOnlyAWorkersKey())) {
          throw new IOException("node %s is not in the roster".formatted(from.shortForm()));
        }
        PasswordChannel.serve(context.self().directory(), wire);
      }
      default -> throw new IOException("a channel has the unknown purpose " + purpose);
    }
  }

  private Stream<byte[]> keyOfPeers(Digest digest) {
    return context.reach().get().reachable().stream()
        .filter(node -> !node.equals(context.node()))
        .flatMap(node -> keyOf(node, digest).stream());
  }

  private Optional<byte[]> keyOf(NodeId node, Digest digest) {
    try (TimedLink link = streams.timed(connect(node, Purposes.SECRET_KEY))) {
      link.write(digest.bytes(), KEY_LIMIT);
      return link.read(KEY_LIMIT);
    } catch (IOException e) {
      LOG.debug("node {} did not send the fleet key: {}", node.shortForm(), e.toString());
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    streams.close();
  }
}
