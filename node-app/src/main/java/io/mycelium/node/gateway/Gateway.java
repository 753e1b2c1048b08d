package io.mycelium.node.gateway;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.worker.GatewayExchange;
import io.mycelium.actors.worker.GatewayMessage;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.peer.Wire;
import io.mycelium.node.link.Connection;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Recipient;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the sessions of the workers that have dialled this member, each on a virtual thread. */
public final class Gateway implements GatewayExchange.Sessions, AutoCloseable {
  /** How often {@link #tick} is to be called. */
  public static final Duration TICK = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(Gateway.class);
  private static final Duration RELAY_LIMIT = Duration.ofSeconds(25);

  /** Covers the answer to a hello, and the pause of a worker that waits. */
  private static final Duration HELLO_LIMIT = Duration.ofSeconds(20);

  /**
   * The dependencies of a gateway.
   *
   * @param requests makes the handler of a session's requests
   * @param holdsLease whether this member is in the majority, and so may grant leases
   * @param changes receives the changes of sessions
   * @param left is told the incarnation of a worker that has stopped in order
   */
  public record Ports(
      WorkerAdmission admission,
      WorkerRequests.Ports requests,
      FleetFeed feed,
      BooleanSupplier holdsLease,
      Consumer<GatewayExchange.Changed> changes,
      BiConsumer<NodeId, Long> left) {}

  private final Ports ports;
  private final WorkerAdmission admission;
  private final Duration silence;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final Map<NodeId, WorkerSession> sessions = new ConcurrentHashMap<>();
  private final Map<WorkerSession, StandingChecks> standings = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /** A gateway without sessions. */
  public Gateway(Ports ports) {
    this.ports = ports;
    this.admission = ports.admission();
    this.silence = admission.grants().lease().dividedBy(2);
  }

  /** Takes over a worker's new connection, and returns at once. */
  public void accept(NodeId worker, Wire wire) {
    Connection connection = new Connection(wire, admission.nanos());
    connections.add(connection);
    Thread.startVirtualThread(
        () -> {
          try (connection) {
            boolean waits = true;
            while (waits && !closed && connection.read() instanceof Frame.Hello hello) {
              waits = greet(worker, hello, connection);
            }
          } catch (IOException e) {
            LOG.debug("the link of worker {} has ended: {}", worker.shortForm(), e.toString());
          } catch (RuntimeException e) {
            LOG.warn("closed the link of worker {}: {}", worker.shortForm(), e.toString());
          } finally {
            connections.remove(connection);
          }
        });
  }

  /** Answers a hello and serves the session; returns whether another hello is to follow. */
  private boolean greet(NodeId worker, Frame.Hello hello, Connection connection)
      throws IOException {
    Frame answer =
        ports.holdsLease().getAsBoolean()
            ? admission.answer(worker, hello)
            : new Frame.Refused(Frame.Remedy.RETRY, "the member is cut off from the others");
    connection.write(answer);
    if (answer instanceof Frame.Welcome welcome) {
      try (WorkerSession session =
              new WorkerSession(worker, hello, welcome.incarnation(), connection, ports.changes());
          WorkerRequests requests = new WorkerRequests(session, ports.requests())) {
        try {
          standings.put(session, new StandingChecks(() -> askStanding(session), worker.hashCode()));
          Optional.ofNullable(sessions.put(worker, session)).ifPresent(WorkerSession::close);
          ports.feed().greet(session);
          checkStanding(worker);
          serve(session, connection, requests);
        } finally {
          sessions.remove(worker, session);
          standings.remove(session);
        }
      }
    }
    return answer instanceof Frame.Refused refused && refused.remedy() == Frame.Remedy.WAIT;
  }

  private void serve(WorkerSession session, Connection connection, WorkerRequests requests)
      throws IOException {
    while (true) {
      Frame frame = connection.read();
      admission.refusal(session.worker()).ifPresent(session::refuse);
      if (connection.wasSilent(silence) || !ports.holdsLease().getAsBoolean()) {
        return;
      }
      if (session.hasEnded()) {
        continue;
      }
      switch (frame) {
        case Frame.Ping(long sentMs) -> {
          admission
              .grants()
              .granted(session.worker(), session.incarnation(), admission.nanos().getAsLong());
          session.pong(sentMs);
        }
        case Frame.Status status -> session.announce(status);
        case Frame.Request request -> requests.take(request);
        case Frame.Reply reply -> session.replies().replied(reply);
        case Frame.Failed failed -> session.replies().failed(failed);
        case Frame.Goodbye() -> {
          ports.left().accept(session.worker(), session.incarnation());
          return;
        }
        default ->
            throw new IllegalArgumentException(
                "a worker may not send " + frame.getClass().getSimpleName());
      }
    }
  }

  /**
   * Closes silent connections, sends changes to the workers, and ends sessions that are void.
   *
   * @param doubt whether an entity may have changed or ended without announcing it
   */
  public void tick(boolean doubt) {
    connections.stream()
        .filter(each -> each.wasSilent(each.isDraining() ? silence : HELLO_LIMIT))
        .forEach(Connection::close);
    standings.values().forEach(standing -> standing.tick(doubt));
    publish();
  }

  /** Sends the changes of the members and the settings to the workers. */
  public void publish() {
    if (!sessions.isEmpty()) {
      ports.feed().publish(sessions.values());
    }
  }

  @Override
  public void checkStanding(NodeId worker) {
    Optional.ofNullable(sessions.get(worker))
        .map(standings::get)
        .ifPresent(StandingChecks::changed);
  }

  private CompletionStage<?> askStanding(WorkerSession session) {
    return admission
        .describe(session.worker())
        .thenAccept(
            node ->
                WorkerAdmission.ended(node.state(), session.hello().start(), session.incarnation())
                    .ifPresentOrElse(
                        session::refuse, () -> session.drained(node.state().drained())));
  }

  @Override
  public void deliver(GatewayMessage.Deliver message) {
    WorkerSession session = sessions.get(message.worker());
    if (session != null
        && session.incarnation() == message.incarnation()
        && session.hello().session() == message.session()) {
      session.send(message.frame());
    }
  }

  @Override
  public void relay(GatewayMessage.Relay message) {
    WorkerSession session = sessions.get(message.worker());
    if (session != null) {
      var _ =
          session
              .replies()
              .ask(Recipient.RELAY, "", message.call().request(), session::send)
              .orTimeout(RELAY_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
              .thenApply(answer -> LinkCodec.read(answer, RelayEndpoint.Answer.class))
              .thenAccept(message.call().replyTo()::tell);
    }
  }

  /** How many workers have a session here. */
  public int sessions() {
    return sessions.size();
  }

  /** Ends all sessions and takes no more, so that the workers move to other members. */
  @Override
  public void close() {
    closed = true;
    connections.forEach(Connection::close);
  }
}
