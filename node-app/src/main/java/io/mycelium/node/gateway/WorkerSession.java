package io.mycelium.node.gateway;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.spore.CardCodec;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.worker.GatewayExchange;
import io.mycelium.actors.worker.GatewayMessage;
import io.mycelium.api.NodeId;
import io.mycelium.node.link.Connection;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Outbox;
import io.mycelium.node.link.Replies;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One open session of a worker at this gateway. Thread-safe. */
final class WorkerSession implements AutoCloseable {
  private final NodeId worker;
  private final Frame.Hello hello;
  private final long incarnation;
  private final Connection connection;
  private final Consumer<GatewayExchange.Changed> changes;
  private final Outbox outbox = new Outbox();
  private final Replies replies = new Replies();
  private GatewayExchange.@Nullable Changed last;
  private @Nullable Boolean drained;
  private volatile boolean ended;

  WorkerSession(
      NodeId worker,
      Frame.Hello hello,
      long incarnation,
      Connection connection,
      Consumer<GatewayExchange.Changed> changes) {
    this.worker = worker;
    this.hello = hello;
    this.incarnation = incarnation;
    this.connection = connection;
    this.changes = changes;
    connection.drain(outbox);
  }

  NodeId worker() {
    return worker;
  }

  Frame.Hello hello() {
    return hello;
  }

  long incarnation() {
    return incarnation;
  }

  Replies replies() {
    return replies;
  }

  /** Whether the worker was refused or the connection closed; its frames no longer count then. */
  boolean hasEnded() {
    return ended;
  }

  /** Queues a frame. A worker that does not keep up loses its session. */
  boolean send(Frame frame) {
    return send(LinkCodec.write(frame));
  }

  boolean send(byte[] frame) {
    boolean queued = outbox.add(frame);
    if (!queued) {
      close();
    }
    return queued;
  }

  /** Answers a ping. With a backlog, the reader must not wait for room in the socket. */
  void pong(long sentMs) throws IOException {
    Frame pong = new Frame.Pong(sentMs);
    if (!outbox.isEmpty() || !connection.writeIfIdle(pong)) {
      sendFirst(pong);
    }
  }

  private void sendFirst(Frame frame) {
    outbox.addFirst(LinkCodec.write(frame));
  }

  /** Ends the session. The worker closes the connection, so that it can read the reason. */
  void refuse(Frame.Refused refusal) {
    if (end()) {
      sendFirst(refusal);
    }
  }

  synchronized void drained(boolean now) {
    if (!Objects.equals(drained, now)) {
      drained = now;
      send(new Frame.Drained(now));
    }
  }

  /**
   * Shows the worker's card to the members.
   *
   * @throws IllegalArgumentException if it is not the card of this incarnation of a worker
   */
  synchronized void announce(Frame.Status status) {
    NodeCard card = verified(status.card());
    // A status that was queued for the session before has no capabilities; a whole one follows.
    List<Capability> capabilities =
        status.capabilities() != null || last == null
            ? status.capabilities()
            : last.report().capabilities();
    int bytes = LinkCodec.write(status).length;
    if (bytes > Frame.Status.MAX_BYTES) {
      refuse(
          new Frame.Refused(
              Frame.Remedy.OPERATOR,
              "the worker's labels and capabilities take %d bytes, the limit is %d; set fewer in mycelium.labels and mycelium.capabilities"
                  .formatted(bytes, Frame.Status.MAX_BYTES)));
    } else if (!ended && capabilities != null) {
      report(card, List.copyOf(capabilities), status.offer());
    }
  }

  private NodeCard verified(byte[] signed) {
    NodeCard card = CardCodec.verify(signed);
    if (!card.node().equals(worker)
        || card.incarnation() != incarnation
        || card.facts().kind() != NodeKind.RHIZOMORPH) {
      throw new IllegalArgumentException("%s is not the card of this worker".formatted(card));
    }
    return card;
  }

  private void report(NodeCard card, List<Capability> capabilities, NodeOffer offer) {
    long revision = last == null ? 1 : last.report().revision() + 1;
    last =
        new GatewayExchange.Changed(
            card,
            new GatewayMessage.Report(
                card.signed(),
                hello.session(),
                revision,
                hello.version(),
                capabilities,
                offer,
                !ended));
    changes.accept(last);
  }

  private synchronized boolean end() {
    if (ended) {
      return false;
    }
    ended = true;
    if (last != null) {
      report(last.card(), last.report().capabilities(), last.report().offer());
    }
    replies.sessionEnded();
    return true;
  }

  @Override
  public void close() {
    end();
    connection.close();
  }
}
