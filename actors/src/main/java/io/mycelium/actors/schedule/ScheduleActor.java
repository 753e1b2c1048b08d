package io.mycelium.actors.schedule;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EntityType;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.ReconcilingEntity;
import io.mycelium.actors.job.Launch;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * The event-sourced entity of one schedule. Each round launches the active runs, which also tells
 * their status, and then stores the step that {@link ScheduleDecisions} decides.
 */
public final class ScheduleActor
    extends ReconcilingEntity<ScheduleCommand, ScheduleEvent, ScheduleState> {
  /** The type; the entity id is the schedule's name. */
  public static final EntityTypeKey<ScheduleCommand> KEY =
      EntityTypeKey.create(ScheduleCommand.class, "Schedule");

  /** The codec of the stored events. */
  public static final EventCodec<ScheduleEvent> EVENTS = EventCodec.of(ScheduleEvent.class);

  static final EventCodec<ScheduleState> STATES = EventCodec.of(ScheduleState.class);

  /** The declaration of this type of entity. */
  public static final EntityType<ScheduleCommand, ScheduleEvent, ScheduleState> TYPE =
      new EntityType<>(
          KEY,
          EVENTS,
          STATES,
          ScheduleState.EMPTY,
          new ScheduleCommand.Wake(),
          new ScheduleCommand.Stop());

  private static final Duration WHILE_RUNNING = Duration.ofSeconds(2);

  /** Timers do not follow a step of the wall clock, so no wait is longer than this. */
  private static final Duration WHILE_IDLE = Duration.ofMinutes(1);

  private final ScheduleName name;
  private final SchedulePorts ports;
  private final ActorRef<ScheduleCommand> self;
  private final TimerScheduler<ScheduleCommand> timers;
  private final Map<String, CompletableFuture<Launch>> round = new HashMap<>();
  private String delay = "";

  private ScheduleActor(ScheduleName name, SchedulePorts ports, Host<ScheduleCommand> host) {
    super(TYPE, name.value(), host, ports.entities(), ports.clock());
    this.name = name;
    this.ports = ports;
    this.self = host.context().getSelf();
    this.timers = host.timers();
  }

  /** The entity of a schedule; {@code shard} is asked to passivate it while it has no rule. */
  public static Behavior<ScheduleCommand> create(
      ScheduleName name, SchedulePorts ports, ActorRef<ClusterSharding.ShardCommand> shard) {
    return hosted(shard, host -> new ScheduleActor(name, ports, host));
  }

  @Override
  protected boolean isOpen(ScheduleState state) {
    return state.set() != null;
  }

  @Override
  protected void recovered(ScheduleState state) {
    round.clear();
    tickAfter(state.set() == null ? WHILE_RUNNING : Duration.ZERO);
  }

  @Override
  protected Cause causeOf(ScheduleCommand command) {
    return switch (command) {
      case ScheduleCommand.Add add -> add.by().cause("add-schedule");
      case ScheduleCommand.Pause pause -> pause.cause();
      case ScheduleCommand.Trigger trigger -> trigger.cause();
      case ScheduleCommand.Remove remove -> remove.cause();
      default -> Cause.of("core:schedule", "tick");
    };
  }

  @Override
  protected Decision<ScheduleEvent, ScheduleState> decide(
      ScheduleState state, ScheduleCommand command) {
    return switch (command) {
      case ScheduleCommand.Add add -> add(state, add);
      case ScheduleCommand.Pause(boolean paused, _, var replyTo) ->
          store(ScheduleDecisions.pause(state, paused, now()), replyTo);
      case ScheduleCommand.Trigger(var cause, var replyTo) -> trigger(state, cause, replyTo);
      case ScheduleCommand.Remove(_, var replyTo) ->
          store(state.set() == null ? List.of() : List.of(new ScheduleEvent.Removed()), replyTo);
      case ScheduleCommand.Describe(var replyTo) -> Decision.reply(replyTo::tell, described(state));
      case ScheduleCommand.Tick() -> whileOpen(state, this::tick);
      case ScheduleCommand.Wake() -> Decision.none();
      case ScheduleCommand.Stop() -> stop(state);
    };
  }

  private Decision<ScheduleEvent, ScheduleState> add(ScheduleState state, ScheduleCommand.Add add) {
    if (state.set() == null || add.replace()) {
      return store(ScheduleDecisions.set(state, add.rule(), add.by(), now()), add.replyTo());
    }
    return Decision.reply(
        add.replyTo()::tell,
        state.rule().equals(add.rule())
            ? described(state)
            : new ScheduleReply.Refused(
                "schedule %s exists with another rule; give --replace, or choose another name"
                    .formatted(name)));
  }

  private Decision<ScheduleEvent, ScheduleState> trigger(
      ScheduleState state, Cause cause, ActorRef<ScheduleReply> replyTo) {
    List<ScheduleEvent> events = ScheduleDecisions.trigger(name, state, cause.trace());
    return events.isEmpty() || state.runs().open().size() < ScheduleDecisions.MAX_OPEN_RUNS
        ? store(events, replyTo)
        : Decision.reply(
            replyTo::tell,
            new ScheduleReply.Refused(
                "schedule %s has %d open runs, which is the limit; wait for one to end"
                    .formatted(name, ScheduleDecisions.MAX_OPEN_RUNS)));
  }

  private Decision<ScheduleEvent, ScheduleState> store(
      List<ScheduleEvent> events, ActorRef<ScheduleReply> replyTo) {
    return Decision.<ScheduleEvent, ScheduleState>persistAll(events)
        .thenRun(_ -> tickAfter(Duration.ZERO))
        .thenReply(replyTo::tell, this::described);
  }

  private Decision<ScheduleEvent, ScheduleState> tick(ScheduleState state) {
    if (ports.held().getAsBoolean()) {
      delay = "it waits after a restore, until 'mycelium journal end-hold'";
      tickAfter(WHILE_RUNNING);
      return Decision.none();
    }
    if (round.isEmpty() && !state.active().isEmpty()) {
      launch(state);
      return Decision.none();
    }
    return round.values().stream().allMatch(CompletableFuture::isDone)
        ? step(state)
        : Decision.none();
  }

  private void launch(ScheduleState state) {
    for (String run : state.active()) {
      round.put(
          run, ports.launcher().apply(state, run).exceptionally(e -> Launch.delayed(e.toString())));
    }
    var _ =
        CompletableFuture.allOf(round.values().toArray(CompletableFuture<?>[]::new))
            .thenRun(() -> self.tell(new ScheduleCommand.Tick()));
  }

  private Decision<ScheduleEvent, ScheduleState> step(ScheduleState state) {
    Map<String, Launch> seen = new HashMap<>();
    round.forEach((run, launch) -> seen.put(run, launch.join()));
    round.clear();
    delay =
        seen.values().stream()
            .filter(launch -> launch.status() == Launch.Status.DELAYED)
            .map(Launch::reason)
            .findFirst()
            .orElse("");
    List<ScheduleEvent> events = ScheduleDecisions.step(name, state, seen, now(), ports.restored());
    return Decision.<ScheduleEvent, ScheduleState>persistAll(events)
        .thenRun(after -> tickAfter(events.isEmpty() ? untilNextRound(after) : Duration.ZERO));
  }

  private Duration untilNextRound(ScheduleState state) {
    if (!state.active().isEmpty()) {
      return WHILE_RUNNING;
    }
    Duration untilDue =
        state.paused()
            ? WHILE_IDLE
            : Duration.between(now(), state.rule().times().after(state.through()));
    return Duration.ofMillis(Math.clamp(untilDue.toMillis() + 1, 1, WHILE_IDLE.toMillis()));
  }

  private void tickAfter(Duration wait) {
    timers.startSingleTimer(new ScheduleCommand.Tick(), wait);
  }

  private Instant now() {
    return ports.wallClock().instant();
  }

  private ScheduleReply described(ScheduleState state) {
    return state.set() == null
        ? new ScheduleReply.Unknown()
        : new ScheduleReply.Description(state, delay);
  }
}
