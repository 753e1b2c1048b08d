package io.mycelium.actors.resident;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EntityType;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.ReconcilingEntity;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.TaskCauses;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * The event-sourced entity of one resident. {@link ResidentDecisions} decides which tasks start and
 * stop; this class persists the events, and {@link OwnedTasks} sends the commands.
 */
public final class ResidentActor
    extends ReconcilingEntity<ResidentCommand, ResidentEvent, ResidentState> {
  /** The type; the entity id is the resident's name. */
  public static final EntityTypeKey<ResidentCommand> KEY =
      EntityTypeKey.create(ResidentCommand.class, "Resident");

  /** The codec of the stored events. */
  public static final EventCodec<ResidentEvent> EVENTS = EventCodec.of(ResidentEvent.class);

  /** The most residents in a fleet. */
  public static final int MAX_RESIDENTS = 256;

  static final EventCodec<ResidentState> STATES = EventCodec.of(ResidentState.class);

  /** The declaration of this type of entity. */
  public static final EntityType<ResidentCommand, ResidentEvent, ResidentState> TYPE =
      new EntityType<>(
          KEY,
          EVENTS,
          STATES,
          ResidentState.EMPTY,
          new ResidentCommand.Wake(),
          new ResidentCommand.Stop());

  private final ResidentName name;
  private final ResidentPorts ports;
  private final Cause own;
  private final OwnedTasks tasks;

  /** The tasks of the last state that was asked for, since each answer of a task needs them. */
  private List<OwnedTasks.Owned> owned = List.of();

  private ResidentState ownedOf = ResidentState.EMPTY;

  private ResidentActor(ResidentName name, ResidentPorts ports, Host<ResidentCommand> host) {
    super(TYPE, name.value(), host, ports.entities(), ports.clock());
    this.name = name;
    this.ports = ports;
    this.own = TaskCauses.ofOwner("resident:" + name);
    this.tasks =
        new OwnedTasks(
            ports.entities(),
            own,
            host.context().messageAdapter(TaskReply.class, ResidentCommand.FromTask::new));
  }

  /** The entity of a resident; {@code shard} is asked to passivate it while it has no rule. */
  public static Behavior<ResidentCommand> create(
      ResidentName name, ResidentPorts ports, ActorRef<ClusterSharding.ShardCommand> shard) {
    return hosted(
        shard,
        host ->
            new ResidentActor(name, ports, host)
                .repeating(host.timers(), new ResidentCommand.Tick(), ports.tick()));
  }

  @Override
  protected boolean isOpen(ResidentState state) {
    return state.rule() != null;
  }

  @Override
  protected Cause causeOf(ResidentCommand command) {
    return switch (command) {
      case ResidentCommand.Add add -> add.cause();
      case ResidentCommand.Remove remove -> remove.cause();
      case ResidentCommand.Restart restart -> restart.cause();
      case ResidentCommand.RecordOffline report ->
          Cause.of("node:" + report.worker(), "record-offline");
      default -> own;
    };
  }

  @Override
  protected Decision<ResidentEvent, ResidentState> decide(
      ResidentState state, ResidentCommand command) {
    return switch (command) {
      case ResidentCommand.Add add -> add(state, add);
      case ResidentCommand.Remove(_, var replyTo) ->
          storeIf(
              state.rule() != null && !state.removing(),
              new ResidentEvent.RemovalRequested(),
              replyTo);
      case ResidentCommand.Restart(_, var replyTo) ->
          storeIf(
              state.rule() != null && !state.removing(),
              new ResidentEvent.RestartRequested(),
              replyTo);
      case ResidentCommand.Describe(var replyTo) -> Decision.reply(replyTo::tell, described(state));
      case ResidentCommand.RecordOffline(var worker, var run, var replyTo) ->
          storeIf(state.started() > 0, new ResidentEvent.RanOffline(worker, run), replyTo);
      case ResidentCommand.Tick() -> whileOpen(state, this::tick);
      case ResidentCommand.FromTask(var reply) ->
          tasks.answered(owned(state), reply, now())
              ? reconcile(state, situation(state))
              : Decision.none();
      case ResidentCommand.Wake() -> Decision.none();
      case ResidentCommand.Stop() -> stop(state);
    };
  }

  private Decision<ResidentEvent, ResidentState> add(ResidentState state, ResidentCommand.Add add) {
    boolean isFree = state.rule() == null || state.removing();
    boolean differs = !add.rule().equals(state.rule());
    return !isFree && differs && !add.replace()
        ? Decision.reply(add.replyTo()::tell, new ResidentReply.OtherRule())
        : storeIf(isFree || differs, new ResidentEvent.RuleSet(add.rule()), add.replyTo());
  }

  private Decision<ResidentEvent, ResidentState> storeIf(
      boolean changes, ResidentEvent event, ActorRef<ResidentReply> replyTo) {
    return Decision.<ResidentEvent, ResidentState>persistAll(changes ? List.of(event) : List.of())
        .thenReply(replyTo::tell, this::described);
  }

  private Decision<ResidentEvent, ResidentState> tick(ResidentState state) {
    Situation situation = situation(state);
    tasks.poll(owned(state), situation.now());
    return reconcile(state, situation);
  }

  private Decision<ResidentEvent, ResidentState> reconcile(
      ResidentState state, Situation situation) {
    List<ResidentEvent> events = ResidentDecisions.reconcile(name, state, situation);
    return Decision.<ResidentEvent, ResidentState>persistAll(events)
        .thenRun(after -> tasks.carryOut(owned(state), owned(after)));
  }

  @SuppressWarnings("ReferenceEquality") // Comparing the content would cost as much as it saves.
  private List<OwnedTasks.Owned> owned(ResidentState state) {
    if (state != ownedOf) {
      ownedOf = state;
      owned = tasksOf(state);
    }
    return owned;
  }

  private static List<OwnedTasks.Owned> tasksOf(ResidentState state) {
    ResidentRule rule = state.rule();
    List<OwnedTasks.Owned> owned = new ArrayList<>();
    state
        .runs()
        .forEach(
            (node, run) -> {
              boolean isWanted =
                  run.stage() == ResidentState.Stage.STARTED && run.revision() == state.revision();
              owned.add(
                  new OwnedTasks.Owned(
                      run.task(),
                      node,
                      run.stage() == ResidentState.Stage.STOPPING,
                      rule != null && isWanted ? rule.task(node, run.version()) : null));
            });
    return owned;
  }

  private ResidentReply described(ResidentState state) {
    return ResidentDescriptions.of(name, state, situation(state));
  }

  private Situation situation(ResidentState state) {
    FleetView view = ports.fleet().get();
    long logIndex = view.releases().logIndex();
    ResidentRule rule = state.rule();
    Map<NodeId, Target> targets =
        rule == null ? Map.of() : ports.targets(rule, view, state.logIndex());
    return new Situation(targets, tasks.observations(), logIndex, now())
        .stoppingLast(state, ports.busy());
  }

  private Duration now() {
    return Duration.ofNanos(ports.nanos().getAsLong());
  }
}
