package io.mycelium.actors.node;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;

/** The event-sourced entity of one node: its incarnation, kind, capacity and instances. */
public final class NodeActor extends AuditedEntity<NodeCommand, NodeEvent, NodeState> {
  /** Entity ids are node ids. */
  public static final EntityTypeKey<NodeCommand> KEY =
      EntityTypeKey.create(NodeCommand.class, "Node");

  /** The codec of the stored events. */
  public static final EventCodec<NodeEvent> EVENTS = EventCodec.of(NodeEvent.class);

  /** The codec of snapshots. */
  public static final EventCodec<NodeState> STATES =
      EventCodec.of(NodeState.class)
          .withUpcast("node.state", 1, state -> state.set("stopped", state.arrayNode()));

  private final NodeId node;
  private final NodeInstances instances;
  private final Drains drains;
  private final Runnable announce;
  private long turn;

  private NodeActor(
      NodeId node, NodeInstances instances, Drains drains, Runnable announce, InstantSource clock) {
    super(PersistenceId.of(KEY.name(), node.value()), EVENTS, clock);
    this.node = node;
    this.instances = instances;
    this.drains = drains;
    this.announce = announce;
  }

  /**
   * Creates the entity of a node.
   *
   * @param instances sends messages to the node's instances
   * @param drains is updated with the node's drain status before the requester gets its reply
   * @param announce tells a worker's gateway to ask again: after a start, a loss or a drain, and
   *     when the entity ends, since only a question starts it anew
   */
  public static Behavior<NodeCommand> create(
      NodeId node, NodeInstances instances, Drains drains, Runnable announce, InstantSource clock) {
    return Behaviors.setup(context -> new NodeActor(node, instances, drains, announce, clock));
  }

  @Override
  protected NodeState empty() {
    return NodeState.EMPTY;
  }

  @Override
  protected NodeState after(NodeState state, NodeEvent event) {
    return state.after(event);
  }

  @Override
  protected Optional<EventCodec<NodeState>> states() {
    return Optional.of(STATES);
  }

  @Override
  protected Cause causeOf(NodeCommand command) {
    return switch (command) {
      case NodeCommand.SetDrained set -> set.cause();
      case NodeCommand.ChangeKind change -> change.cause();
      case NodeCommand.Lost lost -> lost.cause();
      case NodeCommand.Start start -> byItself("start");
      case NodeCommand.Register register -> byItself("register");
      case NodeCommand.Unregister unregister -> byItself("unregister");
      case NodeCommand.ChangeCapacity change -> byItself("change-capacity");
      case NodeCommand.Describe describe -> byItself("describe");
      case NodeCommand.Stopping stopping -> byItself("stopping");
      case NodeCommand.Stop stop -> byItself("stop");
    };
  }

  private Cause byItself(String command) {
    return Cause.of("node:" + node, command);
  }

  @Override
  protected Decision<NodeEvent, NodeState> decide(NodeState state, NodeCommand command) {
    return switch (command) {
      case NodeCommand.Start start -> start(state, start);
      case NodeCommand.Register(var component) -> register(state, component);
      case NodeCommand.Unregister(var component) -> unregister(state, component);
      case NodeCommand.ChangeCapacity(long incarnation, var capacity) ->
          Decision.persistAll(NodeDecisions.capacity(state, incarnation, capacity));
      case NodeCommand.SetDrained(boolean drained, var cause, var replyTo) ->
          Decision.<NodeEvent, NodeState>persistAll(NodeDecisions.drained(state, drained))
              .thenRun(after -> drains.set(node, after.drained()))
              .thenRun(_ -> announce.run())
              .thenReply(replyTo::tell, after -> new NodeReply.Accepted());
      case NodeCommand.ChangeKind change -> changeKind(state, change);
      case NodeCommand.Stopping(long incarnation, var replyTo) ->
          Decision.<NodeEvent, NodeState>persistAll(NodeDecisions.stopping(state, incarnation))
              .thenReply(replyTo::tell, after -> new NodeReply.Accepted());
      case NodeCommand.Lost(long incarnation, var cause) ->
          Decision.<NodeEvent, NodeState>persistAll(NodeDecisions.lost(state, incarnation))
              .thenRun(after -> tellOfLoss(after, incarnation))
              .thenRun(_ -> announce.run());
      case NodeCommand.Describe(var replyTo) ->
          Decision.reply(replyTo::tell, new NodeDescription(node, state));
      case NodeCommand.Stop() -> Decision.stop();
    };
  }

  private Decision<NodeEvent, NodeState> start(NodeState state, NodeCommand.Start start) {
    Optional<String> refusal = NodeDecisions.refusal(start.start(), start.kind(), start.zone());
    if (refusal.isPresent()) {
      return Decision.reply(start.replyTo()::tell, new NodeReply.Refused(refusal.get()));
    }
    return Decision.<NodeEvent, NodeState>persistAll(
            NodeDecisions.start(state, start.start(), start.kind(), start.zone(), start.capacity()))
        .thenReply(
            start.replyTo()::tell,
            after ->
                new NodeReply.Started(
                    after.incarnation(), after.kind(), after.term(), after.drained()))
        .thenRun(this::tellOfStart)
        .thenRun(_ -> announce.run());
  }

  private Decision<NodeEvent, NodeState> register(NodeState state, ComponentId component) {
    if (!state.instances().contains(component)) {
      NodeDecisions.askable(state, turn++).forEach(instances::probe);
    }
    Optional<String> refusal = NodeDecisions.refusal(state, component);
    if (refusal.isPresent()) {
      return Decision.<NodeEvent, NodeState>none()
          .thenRun(same -> instances.refused(component, refusal.get()));
    }
    return Decision.<NodeEvent, NodeState>persistAll(NodeDecisions.register(state, component))
        .thenRun(
            after -> {
              instances.registered(component, after.incarnation());
              if (after.lost()) {
                instances.lost(component, after.incarnation());
              }
            });
  }

  /** Probes again, as the request may predate a registration; an instance in use re-registers. */
  private Decision<NodeEvent, NodeState> unregister(NodeState state, ComponentId component) {
    List<NodeEvent> events = NodeDecisions.unregister(state, component);
    return Decision.<NodeEvent, NodeState>persistAll(events)
        .thenRun(after -> events.forEach(left -> instances.probe(component)));
  }

  private Decision<NodeEvent, NodeState> changeKind(
      NodeState state, NodeCommand.ChangeKind change) {
    Optional<String> refusal = NodeDecisions.refusal(state, change.kind(), change.term());
    return Decision.<NodeEvent, NodeState>persistAll(
            NodeDecisions.kind(state, change.kind(), change.term()))
        .thenReply(
            change.replyTo()::tell,
            after ->
                refusal.<NodeReply>map(NodeReply.Refused::new).orElse(new NodeReply.Accepted()));
  }

  /** Resends notifications that a stop may have lost; instances ignore duplicates. */
  @Override
  protected void recovered(NodeState state) {
    drains.set(node, state.drained());
    if (state.lost()) {
      tellOfLoss(state, state.incarnation());
    } else if (state.incarnation() > 0) {
      tellOfStart(state);
    }
  }

  /** The entity may go on in another process, and this one would not learn of a resumption. */
  @Override
  protected void stopped(NodeState state) {
    drains.set(node, false);
    announce.run();
  }

  /** An entity that is stopped while it waits for its restart gets no signal. */
  @Override
  protected void restarting() {
    drains.set(node, false);
    announce.run();
  }

  private void tellOfStart(NodeState state) {
    state.instances().forEach(component -> instances.started(component, state.incarnation()));
  }

  private void tellOfLoss(NodeState state, long incarnation) {
    if (state.lost() && incarnation == state.incarnation()) {
      state.instances().forEach(component -> instances.lost(component, incarnation));
    }
  }
}
