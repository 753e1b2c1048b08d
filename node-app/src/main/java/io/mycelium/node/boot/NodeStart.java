package io.mycelium.node.boot;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.node.Capacity;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.api.NodeId;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.warden.StartWait;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Records the start of a member: the node's entity gives it an incarnation, and the supervisor is
 * told which process that is. Both requests are repeated until they are answered, since the
 * entities may be moving.
 */
final class NodeStart {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  private final NodeContext context;
  private final Entities entities;
  private final NodeId node;

  NodeStart(NodeContext context) {
    this.context = context;
    this.entities = context.entities();
    this.node = context.node();
  }

  /** Asks for an incarnation, and blocks until the answer. */
  NodeReply.Started incarnation(Capacity capacity) {
    // A repeated request with this name counts as the same start.
    String process = VersionGate.startName(UUID.randomUUID());
    String zone = context.settings().zone();
    NodeReply reply =
        answered(
            "the incarnation of this node",
            () ->
                entities.ask(
                    NodeActor.KEY,
                    node.value(),
                    (ActorRef<NodeReply> replyTo) ->
                        new NodeCommand.Start(
                            process, NodeKind.RHIZOMORPH, zone, capacity, replyTo),
                    ANSWER_LIMIT));
    return switch (reply) {
      case NodeReply.Started started -> started;
      case NodeReply.Refused(String reason) ->
          throw new WardenException("node %s may not start: %s".formatted(node, reason));
      case NodeReply.Accepted accepted ->
          throw new IllegalStateException("a start was answered with " + accepted);
    };
  }

  /** Registers the process with the supervisor, and blocks until it acknowledges. */
  FleetReply.Joined join(NodeReply.Started started) {
    // Once one member lists the node as up, requests to it must work through all others.
    var _ = Deadline.after(ANSWER_LIMIT).await(context.cluster()::isSeenByAll);
    long memberUid = Cluster.get(context.system()).selfMember().uniqueAddress().longUid();
    FleetReply reply =
        answered(
            "the fleet supervisor's reply",
            () ->
                entities.ask(
                    FleetSupervisor.KEY,
                    FleetSupervisor.ID,
                    (ActorRef<FleetReply> replyTo) ->
                        new FleetCommand.NodeJoined(
                            node, started.incarnation(), started.kind(), memberUid, replyTo),
                    ANSWER_LIMIT));
    return switch (reply) {
      case FleetReply.Joined joined -> joined;
      case FleetReply.Refused(String reason) ->
          throw new WardenException("node %s may not join: %s".formatted(node, reason));
      case FleetReply.Description description ->
          throw new IllegalStateException("a join was answered with " + description);
    };
  }

  private <R> R answered(String what, Supplier<CompletionStage<R>> ask) {
    AtomicReference<R> reply = new AtomicReference<>();
    StartWait.during(
        context.self().directory().node(context.self().name()),
        () ->
            "the fleet can't record its start, which needs the journal and a majority of the members",
        () -> reply.set(repeated(what, ask)));
    return reply.get();
  }

  private <R> R repeated(String what, Supplier<CompletionStage<R>> ask) {
    Duration limit = context.settings().startLimit();
    Deadline deadline = Deadline.after(limit);
    while (true) {
      try {
        return ask.get().toCompletableFuture().get();
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof TimeoutException) || deadline.isOver()) {
          throw new WardenException(
              "%s did not arrive within %s: %s; is the warden serving the journal?"
                  .formatted(what, limit, e.getCause()),
              e);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new WardenException("the start was interrupted", e);
      }
    }
  }
}
