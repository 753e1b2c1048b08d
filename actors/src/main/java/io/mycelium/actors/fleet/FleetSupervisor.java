package io.mycelium.actors.fleet;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.fleet.FleetState.Node;
import io.mycelium.actors.fleet.FleetState.Standing;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;

/**
 * The event-sourced entity that records the fleet's nodes, its sclerotia and its lost nodes.
 *
 * <p>The supervisor resends losses and changes of kind to the {@code NodeActor}s, a few nodes at a
 * time, until each one's description shows the change. After a recovery, and whenever a member is
 * removed, it queues all such notifications again, because the removed member may have hosted the
 * entity that was notified last.
 */
public final class FleetSupervisor extends AuditedEntity<FleetCommand, FleetEvent, FleetState> {
  /** The entity type; its only entity id is {@link #ID}. */
  public static final EntityTypeKey<FleetCommand> KEY =
      EntityTypeKey.create(FleetCommand.class, "Fleet");

  /** The entity id. */
  public static final String ID = "fleet";

  /** The codec of the stored events. */
  public static final EventCodec<FleetEvent> EVENTS = EventCodec.of(FleetEvent.class);

  // Declared by name, so that this class does not depend on NodeActor.
  private static final EntityTypeKey<NodeCommand> NODES =
      EntityTypeKey.create(NodeCommand.class, "Node");
  private static final Cause CAUSE = Cause.of("core:fleet", "supervise");

  private final FleetPorts ports;
  private final ActorContext<FleetCommand> context;
  private final ActorRef<NodeDescription> descriptions;
  private final Membership membership;
  private final Membership.Subscription removals;
  private final NodeReports reports;
  private final RoleKeeper roles;
  private final Set<NodeId> unacknowledged = new LinkedHashSet<>();
  private final Map<NodeId, Long> missingSince = new HashMap<>();

  /** Each node's last incarnation with a stored refusal, so that retries are not stored. */
  private final Map<NodeId, Long> refused = new HashMap<>();

  private FleetSupervisor(
      FleetPorts ports, ActorContext<FleetCommand> context, TimerScheduler<FleetCommand> timers) {
    super(PersistenceId.of(KEY.name(), ID), EVENTS, ports.clock());
    this.ports = ports;
    this.context = context;
    this.descriptions = context.messageAdapter(NodeDescription.class, FleetCommand.FromNode::new);
    this.membership = ports.membership().apply(context);
    ActorRef<FleetCommand> self = context.getSelf();
    this.removals =
        membership.subscribe(
            gone -> self.tell(new FleetCommand.MemberGone(gone.node(), gone.memberUid())));
    this.reports = new NodeReports(ports, membership);
    this.roles = new RoleKeeper(ports, context, reports, this::tellFirst);
    repeating(timers, new FleetCommand.Review(), ports.pace().tellEvery().dividedBy(2));
    repeating(timers, new FleetCommand.Tell(), ports.pace().tellEvery());
    repeating(timers, new FleetCommand.Sweep(), ports.pace().sweepEvery());
  }

  /** Creates the entity. */
  public static Behavior<FleetCommand> create(FleetPorts ports) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new FleetSupervisor(ports, context, timers)));
  }

  @Override
  protected FleetState empty() {
    return FleetState.EMPTY;
  }

  @Override
  protected FleetState after(FleetState state, FleetEvent event) {
    return state.after(event);
  }

  @Override
  protected Optional<EventCodec<FleetState>> states() {
    return Optional.of(FleetState.CODEC);
  }

  @Override
  protected Cause causeOf(FleetCommand command) {
    return switch (command) {
      case FleetCommand.NodeJoined joined -> Cause.of("node:" + joined.node(), "join");
      case FleetCommand.MemberRemoved ignored -> CAUSE.withCommand("member-removed");
      case FleetCommand.WorkerGone ignored -> CAUSE.withCommand("worker-gone");
      case FleetCommand.ForgetWorker ignored -> CAUSE.withCommand("forget-worker");
      case FleetCommand.ForgetMember ignored -> CAUSE.withCommand("forget-member");
      case FleetCommand.MemberGone ignored -> CAUSE.withCommand("member-gone");
      case FleetCommand.FromNode(var node) -> Cause.of("node:" + node.node(), "describe");
      case FleetCommand.Sweep ignored -> CAUSE.withCommand("sweep");
      case FleetCommand.OfRoles ofRoles -> RoleKeeper.causeOf(ofRoles);
      case FleetCommand.Tell ignored -> CAUSE;
      case FleetCommand.Describe ignored -> CAUSE;
      case FleetCommand.Stop ignored -> CAUSE;
    };
  }

  @Override
  protected Decision<FleetEvent, FleetState> decide(FleetState state, FleetCommand command) {
    return switch (command) {
      case FleetCommand.NodeJoined joined -> joined(state, joined);
      case FleetCommand.MemberRemoved(NodeId node, long incarnation) ->
          lost(FleetDecisions.removed(state, node, incarnation));
      case FleetCommand.WorkerGone(NodeId node, long incarnation) ->
          workerLost(state, node, incarnation);
      case FleetCommand.ForgetWorker(NodeId node) ->
          forget(node, FleetDecisions.forgetWorker(state, node));
      case FleetCommand.ForgetMember(NodeId node) ->
          forget(node, FleetDecisions.forgetMember(state, node, revoked()));
      case FleetCommand.MemberGone(NodeId node, long memberUid) ->
          lost(FleetDecisions.memberGone(state, node, memberUid));
      case FleetCommand.FromNode(NodeDescription node) -> fromNode(state, node);
      case FleetCommand.OfRoles ofRoles -> roles.decide(state, ofRoles);
      case FleetCommand.Sweep() -> sweep(state);
      case FleetCommand.Tell() -> {
        tellSome(state, FleetDecisions.toldAtOnce(state, ports.pace().tellAtMost()));
        Map<NodeId, Long> workers = FleetDecisions.presentWorkers(state);
        if (!workers.isEmpty()) {
          ports.workers().accept(workers);
        }
        yield Decision.none();
      }
      case FleetCommand.Describe(var replyTo) -> Decision.reply(replyTo::tell, describe(state));
      case FleetCommand.Stop() -> Decision.stop();
    };
  }

  @Override
  protected void recovered(FleetState state) {
    reports.reset();
    tellAllAgain(state);
  }

  @Override
  protected void stopped(FleetState state) {
    removals.close();
  }

  private Decision<FleetEvent, FleetState> joined(
      FleetState state, FleetCommand.NodeJoined joined) {
    if (state.node(joined.node()).isEmpty() && revoked().contains(joined.node())) {
      String reason = "node %s was removed from the fleet".formatted(joined.node().shortForm());
      return Decision.reply(joined.replyTo()::tell, new FleetReply.Refused(reason));
    }
    Optional<String> refusal = FleetDecisions.refusal(state, joined);
    if (refusal.isPresent()) {
      boolean isKnown = Objects.equals(refused.get(joined.node()), joined.incarnation());
      List<FleetEvent> events = isKnown ? List.of() : FleetDecisions.refused(state, joined);
      events.forEach(event -> refused.put(joined.node(), joined.incarnation()));
      return Decision.<FleetEvent, FleetState>persistAll(events)
          .thenRun(after -> joined.replyTo().tell(new FleetReply.Refused(refusal.get())));
    }
    List<FleetEvent> events = FleetDecisions.joined(state, joined);
    return Decision.<FleetEvent, FleetState>persistAll(events)
        .thenRun(
            after -> {
              roles.stored(after, events);
              unacknowledged.add(joined.node());
              // A worker gets no role, and repeats its join while it waits for an old lease.
              if (!after.isWorker(joined.node())) {
                tellSome(after);
              }
              Node node = after.node(joined.node()).orElseThrow();
              joined.replyTo().tell(new FleetReply.Joined(node.kind(), node.term()));
            });
  }

  private Set<NodeId> revoked() {
    return WitnessSet.revokedIn(ports.roles().verified().get());
  }

  private Decision<FleetEvent, FleetState> lost(List<FleetEvent> events) {
    return Decision.<FleetEvent, FleetState>persistAll(events)
        .thenRun(
            after -> {
              tellAllAgain(after);
              tellSome(after);
              // With many workers, a member's turn would come too late.
              events.stream()
                  .filter(FleetEvent.NodeLost.class::isInstance)
                  .map(event -> ((FleetEvent.NodeLost) event).node())
                  .filter(_ -> unacknowledged.size() > ports.pace().tellAtMost())
                  .forEach(node -> tellFirst(after, node));
            });
  }

  /** A worker hosts no entity, so only its own loss needs telling. */
  private Decision<FleetEvent, FleetState> workerLost(
      FleetState state, NodeId node, long incarnation) {
    return Decision.<FleetEvent, FleetState>persistAll(
            FleetDecisions.workerGone(state, node, incarnation))
        .thenRun(after -> tellFirst(after, node));
  }

  private Decision<FleetEvent, FleetState> forget(NodeId node, List<FleetEvent> events) {
    if (events.isEmpty()) {
      return Decision.none();
    }
    return Decision.<FleetEvent, FleetState>persistAll(events)
        .thenRun(
            _ -> {
              refused.remove(node);
              reports.forget(node);
              // A NodeActor never passivates by itself.
              ports.entities().tell(NODES, node.value(), new NodeCommand.Stop());
            });
  }

  private Decision<FleetEvent, FleetState> fromNode(FleetState state, NodeDescription description) {
    Node node = state.nodes().get(description.node());
    if (node == null) {
      return Decision.none();
    }
    NodeState known = description.state();
    reports.described(description.node(), known);
    boolean knowsStanding =
        node.standing() == Standing.PRESENT
            || known.incarnation() > node.incarnation()
            || known.lost();
    if (knowsStanding && known.term() >= node.term()) {
      unacknowledged.remove(description.node());
    }
    List<FleetEvent> events = new ArrayList<>();
    events.addAll(
        FleetDecisions.acknowledged(state, description.node(), known.incarnation(), known.lost()));
    events.addAll(FleetDecisions.forgotten(state, description.node(), known.kind(), known.term()));
    return Decision.<FleetEvent, FleetState>persistAll(events)
        .thenRun(after -> roles.stored(after, events));
  }

  /** Detects removals that the supervisor missed while it moved, by the members' absence. */
  private Decision<FleetEvent, FleetState> sweep(FleetState state) {
    unacknowledged.addAll(FleetDecisions.unmourned(state));
    Set<Membership.ClusterMember> members = membership.current();
    long now = ports.nanos().getAsLong();
    List<NodeId> present = FleetDecisions.present(state);
    missingSince.keySet().retainAll(present);
    List<FleetEvent> gone = new ArrayList<>();
    for (NodeId id : present) {
      Node node = state.node(id).orElseThrow();
      if (members.contains(new Membership.ClusterMember(id, node.memberUid()))) {
        missingSince.remove(id);
        continue;
      }
      long since = missingSince.computeIfAbsent(id, first -> now);
      if (now - since >= ports.pace().missingFor().toNanos()) {
        missingSince.remove(id);
        gone.addAll(FleetDecisions.removed(state, id, node.incarnation()));
      }
    }
    return gone.isEmpty() ? Decision.none() : lost(gone);
  }

  private void tellAllAgain(FleetState state) {
    for (NodeId id : new TreeSet<>(state.nodes().keySet())) {
      Node node = state.node(id).orElseThrow();
      if (node.standing() != Standing.PRESENT || node.term() > 0) {
        unacknowledged.add(id);
      }
    }
  }

  private void tellSome(FleetState state) {
    tellSome(state, ports.pace().tellAtMost());
  }

  private void tellSome(FleetState state, int atMost) {
    Iterator<NodeId> next = unacknowledged.iterator();
    Set<NodeId> told = new LinkedHashSet<>();
    while (next.hasNext() && told.size() < atMost) {
      NodeId id = next.next();
      next.remove();
      Node node = state.nodes().get(id);
      if (node != null) {
        told.add(id);
        tell(id, node);
      }
    }
    // Requeued at the end, so that unresponsive nodes do not delay the others.
    unacknowledged.addAll(told);
  }

  private void tellFirst(FleetState state, NodeId id) {
    unacknowledged.add(id);
    state.node(id).ifPresent(node -> tell(id, node));
  }

  private void tell(NodeId id, Node node) {
    if (node.standing() != Standing.PRESENT) {
      ports
          .entities()
          .tell(
              NODES,
              id.value(),
              new NodeCommand.Lost(node.incarnation(), CAUSE.withCommand("lost")));
    }
    if (node.term() > 0) {
      ports
          .entities()
          .tell(
              NODES,
              id.value(),
              new NodeCommand.ChangeKind(
                  node.kind(),
                  node.term(),
                  CAUSE.withCommand("designate"),
                  context.getSystem().ignoreRef()));
    }
    ports.entities().tell(NODES, id.value(), new NodeCommand.Describe(descriptions));
  }

  private static FleetReply describe(FleetState state) {
    return new FleetReply.Description(
        state.term(),
        new TreeSet<>(state.nodes().keySet())
            .stream()
                .map(
                    id -> {
                      Node node = state.node(id).orElseThrow();
                      return new FleetReply.NodeLine(
                          id,
                          node.incarnation(),
                          node.kind(),
                          node.term(),
                          node.standing(),
                          state.isWorker(id));
                    })
                .toList());
  }
}
