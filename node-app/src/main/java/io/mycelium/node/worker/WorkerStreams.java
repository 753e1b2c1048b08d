package io.mycelium.node.worker;

import io.mycelium.api.NodeId;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.node.address.LocalReplicas;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Purposes;
import io.mycelium.node.wiring.LocalNode;
import io.mycelium.runtime.health.AttemptPorts;
import io.mycelium.runtime.stream.Link;
import io.mycelium.runtime.stream.StreamExchange;
import io.mycelium.runtime.stream.TimedLink;
import io.mycelium.runtime.stream.WireLink;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires a worker's streams, uploads and replicas to channels that it opens to members. */
final class WorkerStreams implements WorkerFiles.Members, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerStreams.class);
  private static final int MAX_REPLICA_LINKS = 4_096;

  private final NodeId self;
  private final KnownMembers members;
  private final RevokedNodes revoked;
  private final StreamExchange streams = new StreamExchange(this::open, System::nanoTime);
  private final LocalReplicas replicas =
      new LocalReplicas(AttemptPorts::of, new Semaphore(MAX_REPLICA_LINKS));

  WorkerStreams(LocalNode self, KnownMembers members) {
    this.self = self.id();
    this.members = members;
    this.revoked = self.expulsion().revoked();
  }

  /** The streams of the worker's slots. */
  StreamExchange exchange() {
    return streams;
  }

  /** A member passes a stream to another worker on. */
  private Link open(NodeId to) throws IOException {
    NodeId via =
        !to.equals(self) && members.get().members().contains(to)
            ? to
            : members.reachable().stream()
                .findFirst()
                .orElseThrow(() -> new IOException("the worker reaches no member"));
    return open(via, Purposes.WORKER_STREAMS, to.value().getBytes(StandardCharsets.UTF_8));
  }

  private Link open(NodeId member, int purpose, byte[] first) throws IOException {
    Link link = link(member, purpose);
    try {
      link.write(first);
      return link;
    } catch (IOException e) {
      link.close();
      throw e;
    }
  }

  private Link link(NodeId member, int purpose) throws IOException {
    return new WireLink(members.connect(member, purpose), () -> !revoked.has(member));
  }

  /** Opens the channel that a member has asked for. Blocks. */
  void callBack(Frame.CallBack call) {
    try {
      Link link =
          open(call.member(), Purposes.CALL_BACK, LinkCodec.write(Long.class, call.token()));
      switch (call.purpose()) {
        case Purposes.STREAMS -> streams.accept(call.from(), link);
        case Purposes.REPLICAS -> replicas.accept(call.from(), link);
        default -> link.close();
      }
    } catch (IOException e) {
      LOG.info(
          "the stream that member {} asked for failed: {}",
          call.member().shortForm(),
          e.toString());
    }
  }

  @Override
  public List<NodeId> reachable() {
    return members.reachable();
  }

  @Override
  public TimedLink connect(NodeId member) throws IOException {
    return streams.timed(link(member, Purposes.UPLOADS));
  }

  /** Closes overdue links, and those of former members. */
  void sweep() {
    streams.sweep();
    replicas.disconnect(node -> !members.get().members().contains(node));
  }

  @Override
  public void close() {
    streams.close();
    replicas.disconnect(_ -> true);
  }
}
