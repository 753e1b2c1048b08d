package io.mycelium.actors.instance;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Deferring;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseDecisions;
import io.mycelium.runtime.lifecycle.LeaseRequest;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import io.mycelium.runtime.lifecycle.LeaseVerdict.Grant;
import io.mycelium.runtime.lifecycle.LoadDecisions;
import io.mycelium.runtime.lifecycle.PendingEvents;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;

/**
 * The event-sourced entity of one instance, which is one component on one node. It grants leases
 * and sends loads and unloads to the node agent. Its rules are in {@link LeaseDecisions}, {@link
 * LoadDecisions} and {@link Reconciling}, its effects in {@link InstanceEffects}, and its exchange
 * with the node in {@link NodeRegistration}.
 */
public final class ComponentActor
    extends AuditedEntity<ComponentCommand, ComponentEvent, ComponentState> {
  /** Entity ids are {@link InstanceId}s as text. */
  public static final EntityTypeKey<ComponentCommand> KEY =
      EntityTypeKey.create(ComponentCommand.class, "Component");

  /** The codec of the stored events. */
  public static final EventCodec<ComponentEvent> EVENTS =
      EventCodec.of(ComponentEvent.class)
          .withUpcast("component.bundle-cached", 1, ComponentStateForms::withLinks)
          .withUpcast("component.bundle-removed", 1, ComponentStateForms::withWhy);

  /** The codec of snapshots. */
  public static final EventCodec<ComponentState> STATES =
      EventCodec.of(ComponentState.class)
          .withUpcast("component.state", 1, ComponentStateForms::withIsolation)
          .withUpcast("component.state", 2, ComponentStateForms::withDeferrals)
          .withUpcast("component.state", 3, ComponentStateForms::withPassingFailures);

  /** A busy instance's snapshot is as large as 300 events; the journal reads 500 at a time. */
  private static final int SNAPSHOT_EVERY = 500;

  /** The most lease commands that share a write. */
  private static final int MAX_BATCH = 256;

  private final InstanceId id;
  private final Supplier<ComponentSettings> settings;
  private final ComponentPorts ports;
  private final ActorRef<ComponentCommand> self;
  private final ActorRef<ClusterSharding.ShardCommand> shard;
  private final LeaseDecisions leasing;
  private final InstanceEffects effects;
  private final ReportDecisions reporting;
  private final NodeRegistration node;
  private final EarlyRequests early;
  private final Runnable wake;
  private final Backlog backlog;
  private final SharedLeases shared;
  private final LoadCauses loadCauses = new LoadCauses();
  private long busyAtNanos;
  private boolean isStopping;

  private ComponentActor(
      InstanceId id,
      Supplier<ComponentSettings> settings,
      ComponentPorts ports,
      ActorContext<ComponentCommand> context,
      ActorRef<ClusterSharding.ShardCommand> shard) {
    super(PersistenceId.of(KEY.name(), id.toString()), EVENTS, ports.clock());
    this.id = id;
    this.settings = settings;
    this.ports = ports;
    this.self = context.getSelf();
    this.wake = () -> self.tell(new ComponentCommand.Sweep());
    this.shard = shard;
    Deferring deferring = new Deferring(ports.clock()::millis, ports.nanos());
    this.leasing =
        new LeaseDecisions(
            id,
            ports.releases(),
            deferring,
            () -> ports.drains().holds(id.node()),
            settings.get().retryMax());
    this.backlog = new Backlog(ports.nanos());
    this.shared = new SharedLeases(id, ports, this::writer);
    this.effects =
        new InstanceEffects(
            id, settings, ports, context.getSelf().narrow(), this::writer, deferring);
    this.node = new NodeRegistration(id, ports, self, this::writer, effects);
    this.early = node.early();
    this.reporting =
        new ReportDecisions(settings.get(), ports.clock()::millis, leasing, effects, deferring);
    this.busyAtNanos = ports.nanos().getAsLong();
  }

  /**
   * Creates the entity of an instance.
   *
   * @param shard is asked to passivate the entity when it is idle
   */
  public static Behavior<ComponentCommand> create(
      InstanceId id,
      Supplier<ComponentSettings> settings,
      ComponentPorts ports,
      ActorRef<ClusterSharding.ShardCommand> shard) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  ComponentActor entity = new ComponentActor(id, settings, ports, context, shard);
                  var _ =
                      entity.repeating(
                          timers, new ComponentCommand.Sweep(), settings.get().sweepInterval());
                  return Behaviors.intercept(
                      () -> entity.backlog,
                      entity.batching(
                          ComponentCommand.class, ComponentActor::isAboutALease, MAX_BATCH));
                }));
  }

  private static boolean isAboutALease(ComponentCommand command) {
    return command instanceof ComponentCommand.Acquire
        || command instanceof ComponentCommand.Release
        || command instanceof ComponentCommand.Renew;
  }

  @Override
  protected ComponentState empty() {
    return ComponentState.EMPTY;
  }

  @Override
  protected ComponentState after(ComponentState state, ComponentEvent event) {
    return state.after(event);
  }

  @Override
  protected Optional<EventCodec<ComponentState>> states() {
    return Optional.of(STATES);
  }

  @Override
  protected int snapshotEvery() {
    return SNAPSHOT_EVERY;
  }

  /**
   * Lease commands are safe to repeat, and a lost release would keep its lease until it expires.
   */
  @Override
  protected void unanswered(ComponentCommand command) {
    self.tell(command);
  }

  @Override
  protected Cause causeOf(ComponentCommand command) {
    return switch (command) {
      case ComponentCommand.Acquire acquire -> acquire.cause().withTask(acquire.holder().task());
      case ComponentCommand.Release release -> release.cause().withTask(release.lease().task());
      case ComponentCommand.Preheat preheat -> preheat.cause();
      case ComponentCommand.Request other -> byNode(other);
      case AgentReport report -> byNode(report);
    };
  }

  @Override
  protected Cause causeOf(ComponentCommand command, ComponentEvent event) {
    return shared.causeOf(event).orElseGet(() -> loadCauses.of(command, event, causeOf(command)));
  }

  private Cause byNode(ComponentCommand command) {
    return Cause.of("node:" + id.node(), command.getClass().getSimpleName());
  }

  /** Notifies the holders of voided leases again, since a crash may have lost the messages. */
  @Override
  protected void recovered(ComponentState state) {
    backlog.clear();
    shared.recovered(state);
    effects.tellVoided(state);
    effects.startWatching(state);
    node.recovered(state);
    if (isStopping) {
      // The write that ends a shared lease has failed, and the shard sends its Stop only once.
      self.tell(new ComponentCommand.Stop());
    }
  }

  @Override
  protected Decision<ComponentEvent, ComponentState> decide(
      ComponentState state, ComponentCommand command) {
    backlog.taken(command);
    return switch (command) {
      case ComponentCommand.Release(var lease, _)
          when shared.release(state, lease, causeOf(command)) ->
          Decision.none();
      case ComponentCommand.Acquire acquire when shared.admits(state, acquire.holder()) ->
          grantShared(state, acquire).orElseGet(() -> recordAndDecide(state, command));
      default -> recordAndDecide(state, command);
    };
  }

  /** Grants under a shared lease, if the request needs nothing but a grant. */
  private Optional<Decision<ComponentEvent, ComponentState>> grantShared(
      ComponentState state, ComponentCommand.Acquire acquire) {
    if (!node.atHome()
        || node.notNow(state).isPresent()
        || !state.registered()
        || !node.isReconciled()
        || ports.releases().awaits(id.component(), wake)) {
      return Optional.empty();
    }
    PendingEvents draft = new PendingEvents(state);
    LeaseRequest request = request(acquire);
    if (!(leasing.acquire(draft, request, ports.clock().millis()) instanceof Grant grant)
        || !draft.events().equals(List.of(new ComponentEvent.LeaseGranted(grant.lease())))) {
      return Optional.empty();
    }
    return shared
        .grant(state, grant.lease(), causeOf(acquire))
        .map(events -> answer(events, grant, request, acquire));
  }

  /** Decides the command in the state that has all leases, and stores both in one write. */
  private Decision<ComponentEvent, ComponentState> recordAndDecide(
      ComponentState state, ComponentCommand command) {
    PendingEvents earlier = new PendingEvents(state);
    Optional<Lease> ended = shared.record(earlier);
    Decision<ComponentEvent, ComponentState> decision = dispatch(earlier.state(), command);
    return ended.isPresent()
            && decision instanceof Decision.Proceed<ComponentEvent, ComponentState> next
        ? effects.persist(earlier).thenRun(_ -> shared.forget(ended.get())).followedBy(next)
        : decision;
  }

  private Decision<ComponentEvent, ComponentState> dispatch(
      ComponentState state, ComponentCommand command) {
    PendingEvents draft = new PendingEvents(state);
    return switch (command) {
      case ComponentCommand.Acquire acquire -> acquire(draft, acquire);
      case ComponentCommand.Release(var lease, var cause) -> {
        SharedLeases.restore(draft, lease);
        LeaseDecisions.release(draft, lease);
        yield effects.persist(draft);
      }
      case ComponentCommand.Renew renew -> renew(draft, renew);
      case ComponentCommand.StopAttempt stop ->
          effects.persist(draft).thenRun(is -> effects.stop(stop, is));
      case ComponentCommand.Registered(long incarnation) -> node.registered(draft, incarnation);
      case ComponentCommand.StillHere() -> node.stillHere(draft);
      case ComponentCommand.Stocked() -> node.reconcile(state);
      case ComponentCommand.RegistrationRefused(var reason) -> {
        early.refuse(id + ": " + reason);
        yield Decision.none();
      }
      case ComponentCommand.Incarnated(long incarnation) -> node.incarnated(draft, incarnation);
      case ComponentCommand.Lost(long incarnation) -> node.lost(draft, incarnation);
      case ComponentCommand.Yanked(var version, long logIndex) -> {
        LoadDecisions.yanked(draft, version, logIndex);
        yield effects.persist(draft);
      }
      case ComponentCommand.Evict(long generation, var reason) -> {
        LoadDecisions.unloadIdle(draft, generation, reason);
        yield effects.persist(draft);
      }
      case ComponentCommand.Preheat preheat -> preheat(draft, preheat);
      case ComponentCommand.Describe(var replyTo) ->
          Decision.reply(
              replyTo::tell,
              new ComponentDescription(
                  id.node(),
                  id.component(),
                  node.atHome(),
                  effects.waiting().size(),
                  state,
                  reporting.downloads(state),
                  node.atHome() ? ports.hands().settings(id.component()) : Map.of()));
      case ComponentCommand.Sweep() -> sweep(draft);
      case ComponentCommand.Stop() -> stop();
      case AgentReport.InventoryIs inventory -> node.inventory(draft, inventory);
      // The awaited inventory may be older than this report. The load is ordered again after it.
      case AgentReport.Loaded _ when !node.isReconciled() -> Decision.none();
      case AgentReport report -> {
        Consumer<ComponentState> then = reporting.heard(draft, report);
        yield effects.persist(draft).thenRun(then);
      }
    };
  }

  private Decision<ComponentEvent, ComponentState> acquire(
      PendingEvents draft, ComponentCommand.Acquire acquire) {
    LeaseRequest.Asked asked = new LeaseRequest.Asked(id.component(), acquire.holder());
    if (!node.atHome()) {
      return node.away(draft.state(), acquire, asked);
    }
    Optional<String> refusal = node.notNow(draft.state());
    if (refusal.isPresent()) {
      return Decision.reply(
          acquire.replyTo()::tell, new LeaseReply.Refused(asked, refusal.get(), true));
    }
    if (!draft.state().registered() || !node.isReconciled()) {
      return keepEarly(draft.state(), acquire);
    }
    LeaseRequest request = request(acquire);
    if (ports.releases().awaits(id.component(), wake)
        && LeaseDecisions.heldAlready(draft, request).isEmpty()) {
      early.keep(acquire, "waiting for the update rules");
      return Decision.none();
    }
    LeaseVerdict verdict = leasing.acquire(draft, request, ports.clock().millis());
    if (verdict instanceof LeaseVerdict.Await(long generation)) {
      loadCauses.awaited(generation, causeOf(acquire));
    }
    return answer(draft.events(), verdict, request, acquire);
  }

  private LeaseRequest request(ComponentCommand.Acquire acquire) {
    return new LeaseRequest(
        acquire.range(),
        new LeaseRequest.Asked(id.component(), acquire.holder()),
        acquire.incarnation(),
        acquire.suspicion(),
        acquire.adopted());
  }

  private Decision<ComponentEvent, ComponentState> answer(
      List<ComponentEvent> events,
      LeaseVerdict verdict,
      LeaseRequest request,
      ComponentCommand.Acquire acquire) {
    // The reply goes first, because a task is waiting for it.
    return Decision.<ComponentEvent, ComponentState>persistAll(events)
        .thenRun(after -> effects.answer(verdict, request, acquire.replyTo()))
        .thenRun(after -> effects.carryOut(events, after));
  }

  private Decision<ComponentEvent, ComponentState> preheat(
      PendingEvents draft, ComponentCommand.Preheat preheat) {
    if (node.atHome() && draft.state().registered() && node.isReconciled()) {
      PreheatReply reply =
          Preheating.order(draft, id.component(), preheat.version(), ports.releases());
      return effects.persist(draft).thenReply(preheat.replyTo()::tell, after -> reply);
    }
    node.ask(draft.state());
    return Decision.reply(
        preheat.replyTo()::tell,
        new PreheatReply.Refused("instance %s is not ready yet".formatted(id), true));
  }

  private Decision<ComponentEvent, ComponentState> keepEarly(
      ComponentState state, ComponentCommand.Acquire acquire) {
    early.keep(acquire, "waiting for the node");
    // Starts the lookup of the update rules, so that it overlaps with the wait for the node.
    var _ = ports.releases().awaits(id.component(), wake);
    return node.reconcile(state);
  }

  private Decision<ComponentEvent, ComponentState> renew(
      PendingEvents draft, ComponentCommand.Renew renew) {
    SharedLeases.restore(draft, renew.lease());
    boolean held = LeaseDecisions.renew(draft, renew.lease());
    return effects
        .persist(draft)
        .thenRun(
            after -> {
              if (held) {
                effects.renewed(renew, after);
              } else {
                effects.lost(renew.lease(), after, "the lease has ended");
                effects.stopAttempt(renew.lease());
              }
            });
  }

  private Decision<ComponentEvent, ComponentState> sweep(PendingEvents draft) {
    ComponentState stored = draft.state();
    if (node.atHome() && node.isReconciled()) {
      effects.expireSilent(draft, backlog::renews);
      effects.repeatOrders(stored);
      effects.replace(draft, release -> leasing.prepare(draft, release, ports.clock().millis()));
      effects.prove(draft);
      effects.unloadIdle(draft);
      LoadDecisions.withdraw(draft, id.component(), ports.releases());
    } else {
      // The node may run attempts that can't renew their leases yet. Its loss ends the leases.
      effects.startWatching(stored);
    }
    node.sweep(draft.state());
    return effects.persist(draft).thenRun(this::sleepIfQuiet);
  }

  private void sleepIfQuiet(ComponentState state) {
    long now = ports.nanos().getAsLong();
    if (state.busy() || early.size() > 0) {
      busyAtNanos = now;
    } else if (now - busyAtNanos >= settings.get().passivateAfter().toNanos()) {
      shard.tell(new ClusterSharding.Passivate<>(self));
    }
  }

  private Decision<ComponentEvent, ComponentState> stop() {
    isStopping = true;
    effects.refuseAll("the instance is being moved or passivated: try again");
    early.refuse(id + ": the instance is being moved or passivated: try again");
    return Decision.stop();
  }
}
