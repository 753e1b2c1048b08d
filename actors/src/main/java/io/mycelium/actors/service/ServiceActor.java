package io.mycelium.actors.service;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EntityType;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.ReconcilingEntity;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.resident.OwnedTasks;
import io.mycelium.actors.resident.ResidentPorts;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.Target;
import io.mycelium.actors.task.TaskCauses;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.jspecify.annotations.Nullable;

/**
 * The event-sourced entity of one service. {@link ServiceDecisions} decides; this class persists
 * the events, and then tells the tasks and the members.
 */
public final class ServiceActor
    extends ReconcilingEntity<ServiceCommand, ServiceEvent, ServiceState> {
  /** The codec of the stored events. */
  public static final EventCodec<ServiceEvent> EVENTS = EventCodec.of(ServiceEvent.class);

  static final EventCodec<ServiceState> STATES = EventCodec.of(ServiceState.class);

  /** The declaration of this type of entity. */
  public static final EntityType<ServiceCommand, ServiceEvent, ServiceState> TYPE =
      new EntityType<>(
          ServiceCommand.KEY,
          EVENTS,
          STATES,
          ServiceState.EMPTY,
          new ServiceCommand.Wake(),
          new ServiceCommand.Stop());

  /** A replica must not wait behind the tasks of a job. */
  private static final Scheduling URGENT =
      new Scheduling(0, Scheduling.MAX_PRIORITY, null, List.of(), 0, List.of());

  private final ServiceName name;
  private final ResidentPorts ports;
  private final Cause own;
  private final OwnedTasks tasks;
  private final ServiceMembers members;
  private final ServiceTimes times = new ServiceTimes();
  private final Runnable subscribe;

  /** Noted on arrival: after a failed write, a stashed command can be handled after later ones. */
  private @Nullable List<ActorRef<ServiceRouting>> newestListing;

  private ServiceActor(ServiceName name, ResidentPorts ports, Host<ServiceCommand> host) {
    super(TYPE, name.value(), host, ports.entities(), ports.clock());
    ActorContext<ServiceCommand> context = host.context();
    this.name = name;
    this.ports = ports;
    this.own = TaskCauses.ofOwner("service:" + name);
    this.tasks =
        new OwnedTasks(
            ports.entities(),
            own,
            context.messageAdapter(TaskReply.class, ServiceCommand.FromTask::new));
    this.members = new ServiceMembers(name);
    ActorRef<Receptionist.Listing> listings =
        context.messageAdapter(
            Receptionist.Listing.class,
            found -> {
              newestListing = List.copyOf(found.getServiceInstances(ServiceRouting.KEY));
              return new ServiceCommand.Members(newestListing);
            });
    this.subscribe =
        () ->
            context
                .getSystem()
                .receptionist()
                .tell(Receptionist.subscribe(ServiceRouting.KEY, listings));
  }

  /** The entity of a service; {@code shard} is asked to passivate it while it has no rule. */
  public static Behavior<ServiceCommand> create(
      ServiceName name, ResidentPorts ports, ActorRef<ClusterSharding.ShardCommand> shard) {
    return hosted(
        shard,
        host ->
            new ServiceActor(name, ports, host)
                .repeating(host.timers(), new ServiceCommand.Tick(), ports.tick()));
  }

  @Override
  protected boolean isOpen(ServiceState state) {
    return state.rule() != null;
  }

  /** A listing may have been dropped while the journal was away. */
  @Override
  protected void recovered(ServiceState state) {
    subscribe.run();
  }

  @Override
  protected Cause causeOf(ServiceCommand command) {
    return switch (command) {
      case ServiceCommand.Add add -> add.cause();
      case ServiceCommand.Remove remove -> remove.cause();
      case ServiceCommand.Restart restart -> restart.cause();
      case ServiceCommand.RollBack back -> back.cause();
      case ServiceCommand.Update update -> update.cause();
      default -> own;
    };
  }

  @Override
  protected Decision<ServiceEvent, ServiceState> decide(
      ServiceState state, ServiceCommand command) {
    return switch (command) {
      case ServiceCommand.Add add -> add(state, add);
      case ServiceCommand.Remove(_, var replyTo) ->
          store(
                  state,
                  state.rule() == null || state.removing()
                      ? List.of()
                      : List.of(new ServiceEvent.RemovalRequested()))
              .thenReply(replyTo::tell, this::described);
      case ServiceCommand.Restart(var cause, var replyTo) ->
          request(state, replyTo, rules -> rules.restart(cause.trace()));
      case ServiceCommand.RollBack(var to, _, var replyTo) ->
          request(state, replyTo, rules -> rules.rollBack(to));
      case ServiceCommand.Update(_, var replyTo) ->
          request(state, replyTo, RequestDecisions::update);
      case ServiceCommand.FindEarlier(var version, var replyTo) ->
          Decision.reply(
              replyTo::tell, gone(state).orElseGet(() -> requests(state).earlier(version)));
      case ServiceCommand.Describe(var replyTo) -> Decision.reply(replyTo::tell, described(state));
      case ServiceCommand.Tick() -> whileOpen(state, this::tick);
      case ServiceCommand.FromTask(var reply) ->
          tasks.answered(owned(state), reply, now()) ? reconcile(state) : Decision.none();
      case ServiceCommand.Report report -> {
        members.reported(state, report, now());
        yield reconcile(state);
      }
      case ServiceCommand.Members(var actors) -> {
        members.listed(Objects.requireNonNullElse(newestListing, actors));
        members.push(state, now());
        yield Decision.none();
      }
      case ServiceCommand.Wake() -> Decision.none();
      case ServiceCommand.Stop() -> stop(state);
    };
  }

  private Decision<ServiceEvent, ServiceState> add(ServiceState state, ServiceCommand.Add add) {
    boolean isFree = state.rule() == null || state.removing();
    boolean differs = !add.rule().equals(state.rule());
    if (!isFree && differs && !add.replace()) {
      return Decision.reply(add.replyTo()::tell, new ServiceReply.OtherRule());
    }
    boolean retries = add.replace() && state.revisions().isRetriedBy(add.rule());
    return store(
            state,
            isFree || differs || retries
                ? List.of(new ServiceEvent.RuleSet(add.rule()))
                : List.of())
        .thenReply(add.replyTo()::tell, this::described);
  }

  private Decision<ServiceEvent, ServiceState> request(
      ServiceState state,
      ActorRef<ServiceReply> replyTo,
      Function<RequestDecisions, RequestDecisions.Verdict> decide) {
    RequestDecisions.Verdict verdict = decide.apply(requests(state));
    Optional<ServiceReply> refusal = gone(state).or(() -> Optional.ofNullable(verdict.refusal()));
    return refusal.isPresent()
        ? Decision.reply(replyTo::tell, refusal.get())
        : store(state, verdict.events()).thenReply(replyTo::tell, this::described);
  }

  private static Optional<ServiceReply> gone(ServiceState state) {
    if (state.rule() == null) {
      return Optional.of(new ServiceReply.Unknown());
    }
    return state.removing()
        ? Optional.of(new ServiceReply.Refused("it is being removed"))
        : Optional.empty();
  }

  private RequestDecisions requests(ServiceState state) {
    return new RequestDecisions(state, situation(state), ports.fleet().get().releases());
  }

  private Decision<ServiceEvent, ServiceState> tick(ServiceState state) {
    tasks.poll(owned(state), now());
    members.push(state, now());
    return reconcile(state);
  }

  private Decision<ServiceEvent, ServiceState> reconcile(ServiceState state) {
    return store(state, ServiceDecisions.reconcile(name, state, situation(state)));
  }

  private Decision.Proceed<ServiceEvent, ServiceState> store(
      ServiceState before, List<ServiceEvent> events) {
    return events.isEmpty()
        ? Decision.none()
        : Decision.<ServiceEvent, ServiceState>persistAll(events)
            .thenRun(
                after -> {
                  members.push(after, now());
                  tasks.carryOut(owned(before), owned(after)).forEach(tasks::follow);
                });
  }

  private static List<OwnedTasks.Owned> owned(ServiceState state) {
    return state.replicas().stream()
        .map(
            each ->
                new OwnedTasks.Owned(
                    each.task(),
                    each.node(),
                    each.stage() == Replica.Stage.STOPPING,
                    state
                        .template(each.revision())
                        .filter(_ -> each.stage() == Replica.Stage.STARTING)
                        .map(rule -> rule.task(each.node(), each.revision().version(), URGENT))
                        .orElse(null)))
        .toList();
  }

  private ServiceReply described(ServiceState state) {
    return new ServiceDescriptions(state, situation(state)).of(name);
  }

  private ServiceSituation situation(ServiceState state) {
    FleetView view = ports.fleet().get();
    Function<ResidentRule, Map<NodeId, Target>> targets =
        rule -> ports.targets(rule, view, state.counters().logIndex());
    ServiceSituation situation =
        new ServiceSituation(
            view.nodes().stream()
                .collect(
                    Collectors.toMap(
                        FleetView.NodeFacts::node,
                        node -> node,
                        (first, _) -> first,
                        TreeMap::new)),
            Optional.ofNullable(state.rule()).map(ServiceRule::tasks).map(targets).orElse(Map.of()),
            Fallback.of(state, view.releases(), targets).orElse(null),
            tasks.observations(),
            members.reports(),
            view.releases().logIndex(),
            times);
    times.advance(state, situation.connections(), now());
    return situation;
  }

  private Duration now() {
    return Duration.ofNanos(ports.nanos().getAsLong());
  }
}
