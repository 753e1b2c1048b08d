package io.mycelium.actors.instance;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
 * LoadDecisions} and {@link Reconciling}, and its effects in {@link InstanceEffects}.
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

  static final EventCodec<ComponentState> STATES =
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
  private final EarlyRequests early;
  private final Backlog backlog;
  private final LoadCauses loadCauses = new LoadCauses();
  private boolean reconciled;
  private boolean awaitsLoss;
  private long busyAtNanos;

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
    this.early = new EarlyRequests(id.component());
    this.effects =
        new InstanceEffects(
            id, settings, ports, context.getSelf().narrow(), this::writer, deferring);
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
    return loadCauses.of(command, event, causeOf(command));
  }

  private Cause byNode(ComponentCommand command) {
    return Cause.of("node:" + id.node(), command.getClass().getSimpleName());
  }

  /** Notifies the holders of voided leases again, since a crash may have lost the messages. */
  @Override
  protected void recovered(ComponentState state) {
    reconciled = false;
    backlog.clear();
    effects.tellVoided(state);
    effects.startWatching(state);
    if (state.registered()) {
      askForInventory();
    }
  }

  @Override
  protected Decision<ComponentEvent, ComponentState> decide(
      ComponentState state, ComponentCommand command) {
    backlog.taken(command);
    PendingEvents draft = new PendingEvents(state);
    return switch (command) {
      case ComponentCommand.Acquire acquire -> acquire(draft, acquire);
      case ComponentCommand.Release(var lease, var cause) -> {
        LeaseDecisions.release(draft, lease);
        yield persist(draft);
      }
      case ComponentCommand.Renew renew -> renew(draft, renew);
      case ComponentCommand.StopAttempt stop ->
          persist(draft).thenRun(is -> effects.stop(stop, is));
      case ComponentCommand.Registered(long incarnation) -> registered(draft, incarnation);
      case ComponentCommand.StillHere() -> stillHere(draft);
      case ComponentCommand.Stocked() -> reconcile(state);
      case ComponentCommand.RegistrationRefused(var reason) -> {
        early.refuse(id + ": " + reason);
        yield Decision.none();
      }
      case ComponentCommand.Incarnated(long incarnation) -> incarnated(draft, incarnation);
      case ComponentCommand.Lost(long incarnation) -> lost(draft, incarnation);
      case ComponentCommand.Yanked(var version, long logIndex) -> {
        LoadDecisions.yanked(draft, version, logIndex);
        yield persist(draft);
      }
      case ComponentCommand.Evict(long generation, var reason) -> {
        LoadDecisions.unloadIdle(draft, generation, reason);
        yield persist(draft);
      }
      case ComponentCommand.Preheat preheat -> preheat(draft, preheat);
      case ComponentCommand.Describe(var replyTo) ->
          Decision.reply(
              replyTo::tell,
              new ComponentDescription(
                  id.node(),
                  id.component(),
                  atHome(),
                  effects.waiting().size(),
                  state,
                  reporting.downloads(state),
                  atHome() ? ports.hands().settings(id.component()) : Map.of()));
      case ComponentCommand.Sweep() -> sweep(draft);
      case ComponentCommand.Stop() -> stop();
      case AgentReport.InventoryIs inventory -> inventory(draft, inventory);
      case AgentReport report -> {
        Consumer<ComponentState> then = reporting.heard(draft, report);
        yield persist(draft).thenRun(then);
      }
    };
  }

  private Decision.Proceed<ComponentEvent, ComponentState> persist(PendingEvents draft) {
    List<ComponentEvent> events = draft.events();
    return Decision.<ComponentEvent, ComponentState>persistAll(events)
        .thenRun(after -> effects.carryOut(events, after));
  }

  private Decision<ComponentEvent, ComponentState> acquire(
      PendingEvents draft, ComponentCommand.Acquire acquire) {
    LeaseReply.Asked asked = new LeaseReply.Asked(id.component(), acquire.holder());
    if (!atHome()) {
      return away(draft.state(), acquire, asked);
    }
    Optional<String> refusal = notNow(draft.state());
    if (refusal.isPresent()) {
      return Decision.reply(
          acquire.replyTo()::tell, new LeaseReply.Refused(asked, refusal.get(), true));
    }
    if (!draft.state().registered() || !reconciled) {
      return keepEarly(draft.state(), acquire);
    }
    if (ports.releases().awaits(id.component(), this::wake)) {
      early.keep(acquire);
      return Decision.none();
    }
    LeaseRequest request =
        new LeaseRequest(acquire.range(), asked, acquire.incarnation(), acquire.suspicion());
    LeaseVerdict verdict = leasing.acquire(draft, request, ports.clock().millis());
    if (verdict instanceof LeaseVerdict.Await(long generation)) {
      loadCauses.awaited(generation, causeOf(acquire));
    }
    List<ComponentEvent> events = draft.events();
    // The reply goes first, because a task is waiting for it.
    return Decision.<ComponentEvent, ComponentState>persistAll(events)
        .thenRun(after -> effects.answer(verdict, request, acquire.replyTo()))
        .thenRun(after -> effects.carryOut(events, after));
  }

  private Decision<ComponentEvent, ComponentState> preheat(
      PendingEvents draft, ComponentCommand.Preheat preheat) {
    if (atHome() && draft.state().registered() && reconciled) {
      PreheatReply reply =
          Preheating.order(draft, id.component(), preheat.version(), ports.releases());
      return persist(draft).thenReply(preheat.replyTo()::tell, after -> reply);
    }
    if (draft.state().registered()) {
      askForInventory();
    } else {
      register();
    }
    return Decision.reply(
        preheat.replyTo()::tell,
        new PreheatReply.Refused("instance %s is not ready yet".formatted(id), true));
  }

  /** Whether the entity is on its member, or its worker is connected. */
  private boolean atHome() {
    return ports.hands().isOn(id.node());
  }

  private void wake() {
    self.tell(new ComponentCommand.Sweep());
  }

  /** Refuses while off its node. Only here does a task without a lease learn of a final loss. */
  private Decision<ComponentEvent, ComponentState> away(
      ComponentState state, ComponentCommand.Acquire acquire, LeaseReply.Asked asked) {
    if (!state.registered()) {
      register();
    }
    boolean lost = state.registered() && state.hasEnded(acquire.incarnation());
    awaitsLoss |= !lost;
    String reason =
        lost
            ? "node %s is lost with incarnation %d"
                .formatted(id.node().shortForm(), acquire.incarnation())
            : "node %s is unavailable".formatted(id.node().shortForm());
    LeaseReply.Kind kind = lost ? LeaseReply.Kind.NODE_ENDED : LeaseReply.Kind.OTHER;
    return Decision.reply(
        acquire.replyTo()::tell, new LeaseReply.Refused(asked, reason, !lost, kind));
  }

  private Optional<String> notNow(ComponentState state) {
    if (state.registered() && reconciled && ports.hands().incarnation() != state.incarnation()) {
      return Optional.of(
          "this process is incarnation %d of node %s, known is %d"
              .formatted(ports.hands().incarnation(), id.node().shortForm(), state.incarnation()));
    }
    if (early.size() + effects.waiting().size() >= Waiting.MAX_WAITING) {
      return Optional.of(
          "instance %s has %d requests waiting, allowed are %d"
              .formatted(id, early.size() + effects.waiting().size(), Waiting.MAX_WAITING));
    }
    return Optional.empty();
  }

  private Decision<ComponentEvent, ComponentState> keepEarly(
      ComponentState state, ComponentCommand.Acquire acquire) {
    early.keep(acquire);
    // Starts the lookup of the update rules, so that it overlaps with the wait for the node.
    var _ = ports.releases().awaits(id.component(), this::wake);
    return reconcile(state);
  }

  private void register() {
    tellNode(new NodeCommand.Register(id.component()));
  }

  private void tellNode(NodeCommand message) {
    ports.entities().tell(NodeActor.KEY, id.node().value(), message);
  }

  private void askForInventory() {
    if (atHome()) {
      ports.hands().tell(new AgentCommand.Inventory(id.component(), writer(), self.narrow()));
    }
  }

  private Decision<ComponentEvent, ComponentState> renew(
      PendingEvents draft, ComponentCommand.Renew renew) {
    boolean held = LeaseDecisions.renew(draft, renew.lease());
    return persist(draft)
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

  private Decision<ComponentEvent, ComponentState> registered(
      PendingEvents draft, long incarnation) {
    if (draft.state().registered()) {
      return incarnated(draft, incarnation);
    }
    draft.add(new ComponentEvent.Registered(incarnation));
    return persist(draft).thenRun(after -> askForInventory());
  }

  private Decision<ComponentEvent, ComponentState> stillHere(PendingEvents draft) {
    if (draft.state().present() || early.size() > 0) {
      return Decision.<ComponentEvent, ComponentState>none().thenRun(same -> register());
    }
    if (draft.state().registered()) {
      draft.add(new ComponentEvent.Unregistered());
      reconciled = false;
    }
    return persist(draft).thenRun(after -> tellNode(new NodeCommand.Unregister(id.component())));
  }

  /** Off its node, the entity only waits: the node wakes it until the entity is back. */
  private Decision<ComponentEvent, ComponentState> reconcile(ComponentState state) {
    if (!state.registered()) {
      register();
    } else if (!reconciled) {
      askForInventory();
    }
    return Decision.none();
  }

  private Decision<ComponentEvent, ComponentState> incarnated(
      PendingEvents draft, long incarnation) {
    if (!draft.state().registered() || incarnation == draft.state().incarnation()) {
      return Decision.none();
    }
    Reconciling.incarnated(draft, incarnation);
    if (incarnation > draft.state().incarnation()) {
      return Decision.none();
    }
    boolean isNew = draft.events().stream().anyMatch(ComponentEvent.Incarnated.class::isInstance);
    return persist(draft)
        .thenRun(
            after -> {
              if (isNew) {
                reconciled = false;
                askForInventory();
              }
            });
  }

  private Decision<ComponentEvent, ComponentState> lost(PendingEvents draft, long incarnation) {
    if (!draft.state().registered()) {
      return Decision.none();
    }
    Reconciling.lost(draft, incarnation);
    if (draft.events().isEmpty()) {
      return Decision.<ComponentEvent, ComponentState>none().thenRun(effects::tellVoided);
    }
    return persist(draft);
  }

  private Decision<ComponentEvent, ComponentState> inventory(
      PendingEvents draft, AgentReport.InventoryIs inventory) {
    long present = ports.hands().incarnation();
    if (reconciled || !draft.state().registered() || present < 1) {
      return Decision.none();
    }
    if (present > draft.state().incarnation()) {
      Reconciling.incarnated(draft, present);
    }
    Set<Long> loaded =
        inventory.loaded().stream()
            .map(AgentReport.LoadedSlot::generation)
            .collect(Collectors.toSet());
    Reconciling.inventory(draft, loaded, inventory);
    return persist(draft)
        .thenRun(
            after -> {
              reconciled = true;
              inventory.loaded().forEach(slot -> effects.works(slot.generation(), slot.runner()));
              effects.driveAgain(after, loaded, inventory.holdings());
              early.takeUp(self);
            });
  }

  private Decision<ComponentEvent, ComponentState> sweep(PendingEvents draft) {
    ComponentState stored = draft.state();
    effects.expireSilent(draft, backlog::renews);
    if (atHome() && reconciled) {
      effects.repeatOrders(stored);
      effects.replace(draft, release -> leasing.prepare(draft, release, ports.clock().millis()));
      effects.prove(draft);
      effects.unloadIdle(draft);
      LoadDecisions.withdraw(draft, id.component(), ports.releases());
    }
    if (!atHome() && (awaitsLoss || !draft.state().liveSlots().isEmpty())) {
      // The reply repeats the node's last start and loss, whose messages may have been lost.
      register();
      awaitsLoss = false;
    }
    reconciled &= ports.hands().incarnation() <= draft.state().incarnation();
    if (draft.state().registered() && !reconciled) {
      askForInventory();
    } else if (early.size() > 0 && !reconciled) {
      register();
    } else if (reconciled) {
      early.takeUp(self);
    }
    return persist(draft).thenRun(this::sleepIfQuiet);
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
    effects.refuseAll("the instance is being moved or passivated: try again");
    early.refuse(id + ": the instance is being moved or passivated: try again");
    return Decision.stop();
  }
}
