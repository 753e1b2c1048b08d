package io.mycelium.actors.event;

import io.mycelium.runtime.event.EventType;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.BackoffSupervisorStrategy;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EffectBuilder;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.Recovery;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.jspecify.annotations.Nullable;

/**
 * The base class of entities, which wraps every event in a hash-chained {@link Envelope}. A
 * subclass decides commands; this class handles envelopes, the writer number and snapshots.
 *
 * <p>Each event is decoded and applied to the state before it is stored, so an event that fails
 * either step fails the command and never reaches the journal.
 *
 * @param <C> the command type
 * @param <E> the event type, a sealed interface of records with {@link EventType}
 * @param <S> the state type
 */
public abstract class AuditedEntity<C, E, S> extends EventSourcedBehavior<C, Envelope, Audited<S>> {
  private static final Duration MIN_BACKOFF = Duration.ofMillis(200);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);
  private static final int MAX_SPREAD_PERMILLE = 200;
  private static final int SNAPSHOT_EVERY = 100;
  private static final int SNAPSHOTS_KEPT = 2;
  private static final String NO_SNAPSHOTS = "pekko.persistence.no-snapshot-store";

  private final EventCodec<E> events;
  private final HybridClock clock;

  /** The current write's envelopes with their states, to avoid applying each event twice. */
  private final Queue<Sealed<S>> sealed = new ArrayDeque<>();

  private final List<Runnable> timerStarts = new ArrayList<>();

  private record Sealed<S>(Audited<S> before, Envelope envelope, Audited<S> after) {}

  /** INVARIANT: greater than the writer of every envelope read at the last recovery. */
  private long writer;

  private boolean archived;
  private @Nullable CommandBatches<C> batches;

  /** The commands that have joined the current write, until it is stored. */
  private List<C> joined = List.of();

  /** Creates an entity that restarts with backoff while its journal is unavailable. */
  protected AuditedEntity(PersistenceId id, EventCodec<E> events, InstantSource clock) {
    super(id, backoff(id));
    this.events = events;
    this.clock = HybridClock.over(clock);
  }

  /** The id spreads the restarts of entities, since a simulation could not repeat a random wait. */
  private static BackoffSupervisorStrategy backoff(PersistenceId id) {
    long permille = 1_000L + Math.floorMod(id.id().hashCode(), MAX_SPREAD_PERMILLE);
    return SupervisorStrategy.restartWithBackoff(
        Duration.ofMillis(MIN_BACKOFF.toMillis() * permille / 1_000),
        Duration.ofMillis(MAX_BACKOFF.toMillis() * permille / 1_000),
        0);
  }

  /** The state before the first event. */
  protected abstract S empty();

  /** The state after the event; no clock, no randomness, no I/O. */
  protected abstract S after(S state, E event);

  /** Decides which events and effects the command has in this state. */
  protected abstract Decision<E, S> decide(S state, C command);

  /** The cause that is recorded with the events of this command. */
  protected abstract Cause causeOf(C command);

  /** The cause of one event of this command; called once for each event, in order. */
  protected Cause causeOf(C command, E event) {
    return causeOf(command);
  }

  /** The codec of snapshots; empty for an entity that takes none. */
  protected Optional<EventCodec<S>> states() {
    return Optional.empty();
  }

  /**
   * The plug-in that gives an entity without {@link #states} a state to recover from. Nothing is
   * saved there, so the entity needs all its events.
   */
  protected Optional<String> recoveryPlugin() {
    return Optional.empty();
  }

  /** The number of events between two snapshots. */
  protected int snapshotEvery() {
    return SNAPSHOT_EVERY;
  }

  /** Decodes the state from the stub of an archived entity; empty for any other payload. */
  protected Optional<S> fromStub(Payload payload) {
    return Optional.empty();
  }

  /** Whether the entity recovered from a stub; the store then refuses its events. */
  protected final boolean isArchived() {
    return archived;
  }

  /** Called for each event that is replayed or about to be stored; must have no effect outside. */
  protected void applied(Envelope event, S after) {}

  /** Called once after each recovery, before the first command. */
  protected void recovered(S state) {}

  /** Called when the entity stops. */
  protected void stopped(S state) {}

  /** Called after a failure. If the entity is stopped before it restarts, this is the last call. */
  protected void restarting() {}

  /**
   * Sends the entity a command periodically from each recovery on. A timer that is started only
   * once does not survive a journal failure, because a restart cancels all timers.
   *
   * @return this entity
   */
  protected final AuditedEntity<C, E, S> repeating(
      TimerScheduler<C> timers, C command, Duration interval) {
    timerStarts.add(() -> timers.startTimerWithFixedDelay(command, interval));
    return this;
  }

  /**
   * Lets waiting commands share one write. Each is decided in the state that those before it leave,
   * but before their actions, which all follow the write.
   *
   * @param joinable the commands that may; their decisions must proceed and continue, and must send
   *     nothing that depends on the state except through an action
   * @param maxCommands the most commands of a write; at most twice {@link #snapshotEvery}
   * @return the behavior to start instead of this entity
   */
  protected final Behavior<C> batching(
      Class<C> type, Predicate<? super C> joinable, int maxCommands) {
    CommandBatches<C> gathering = new CommandBatches<>(type, joinable, maxCommands);
    batches = gathering;
    return Behaviors.intercept(() -> gathering, this.<Object>unsafeCast()).narrow();
  }

  /**
   * Called after a recovery with each command that had joined the write that failed. Its events may
   * or may not be stored, and none of its actions has run.
   */
  protected void unanswered(C command) {}

  /** The writer number, which fences earlier recoveries of the entity; 0 before recovery. */
  protected final long writer() {
    return writer;
  }

  @Override
  public final Audited<S> emptyState() {
    return Audited.empty(persistenceId().id(), empty());
  }

  @Override
  public final EventHandler<Audited<S>, Envelope> eventHandler() {
    return (audited, envelope) -> {
      // The stub of an archived entity is replayed in place of its events.
      Optional<S> kept =
          audited.sequenceNr() == 0 && envelope.sequenceNr() > 1
              ? fromStub(envelope.payload())
              : Optional.empty();
      if (kept.isPresent()) {
        archived = true;
        return Audited.at(envelope, kept.get());
      }
      Sealed<S> next = sealed.poll();
      Audited<S> after =
          next != null && next.envelope().equals(envelope) && next.before().equals(audited)
              ? next.after()
              : audited.after(envelope, events, this::after);
      applied(envelope, after.state());
      return after;
    };
  }

  @Override
  public final CommandHandler<C, Envelope, Audited<S>> commandHandler() {
    return (audited, command) ->
        switch (decide(audited.state(), command)) {
          case Decision.Proceed<E, S> proceed -> proceed(audited, command, proceed);
          case Decision.Stash<E, S>() -> Effect().stash();
        };
  }

  @Override
  public final SignalHandler<Audited<S>> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(
            RecoveryCompleted.class,
            (audited, signal) -> {
              writer = audited.writer() + 1;
              clock.merge(audited.time());
              timerStarts.forEach(Runnable::run);
              recovered(audited.state());
              if (batches != null) {
                batches.close();
              }
              joined.forEach(this::unanswered);
              joined = List.of();
            })
        .onSignal(PreRestart.class, (audited, signal) -> restarting())
        .onSignal(PostStop.class, (audited, signal) -> stopped(audited.state()))
        .build();
  }

  @Override
  public final Set<String> tagsFor(Envelope envelope) {
    return events.openness(envelope.payload()).tags();
  }

  /** An entity without snapshots does not look for one when it recovers. */
  @Override
  public final String snapshotPluginId() {
    return states().isPresent() ? super.snapshotPluginId() : recoveryPlugin().orElse(NO_SNAPSHOTS);
  }

  @Override
  public final Recovery recovery() {
    return states().isPresent() || recoveryPlugin().isPresent()
        ? super.recovery()
        : Recovery.withSnapshotSelectionCriteria(SnapshotSelectionCriteria.none());
  }

  @Override
  public final RetentionCriteria retentionCriteria() {
    return states().isPresent()
        ? RetentionCriteria.snapshotEvery(snapshotEvery(), SNAPSHOTS_KEPT)
        : RetentionCriteria.disabled();
  }

  @Override
  public final SnapshotAdapter<Audited<S>> snapshotAdapter() {
    return states()
        .<SnapshotAdapter<Audited<S>>>map(states -> Snapshots.of(persistenceId().id(), states))
        .orElseGet(super::snapshotAdapter);
  }

  private Effect<Envelope, Audited<S>> proceed(
      Audited<S> audited, C command, Decision.Proceed<E, S> decision) {
    sealed.clear();
    List<Runnable> actions = new ArrayList<>();
    Audited<S> last = seal(audited, command, decision, actions);
    joined = batches == null ? List.of() : batches.take(command);
    for (C other : joined) {
      if (!(decide(last.state(), other) instanceof Decision.Proceed<E, S> next)
          || next.next() != Decision.Next.CONTINUE) {
        throw new IllegalStateException(other.getClass().getName() + " can't share a write");
      }
      last = seal(last, other, next, actions);
    }
    EffectBuilder<Envelope, Audited<S>> write =
        sealed.isEmpty()
            ? Effect().none()
            : Effect().persist(sealed.stream().map(Sealed::envelope).toList());
    EffectBuilder<Envelope, Audited<S>> effect =
        write.thenRun(
            () -> {
              joined = List.of();
              actions.forEach(Runnable::run);
            });
    return switch (decision.next()) {
      case CONTINUE -> effect;
      case STOP -> effect.thenStop();
      case UNSTASH -> effect.thenUnstashAll();
    };
  }

  /** Adds a decision's events to the write, and its actions to those that follow the write. */
  private Audited<S> seal(
      Audited<S> audited, C command, Decision.Proceed<E, S> decision, List<Runnable> actions) {
    Audited<S> before = audited;
    for (E event : decision.events()) {
      HybridTime time = clock.next(before.time());
      Envelope envelope = before.seal(events.encode(event), time, writer, causeOf(command, event));
      Audited<S> after = before.after(envelope, events, this::after);
      sealed.add(new Sealed<>(before, envelope, after));
      before = after;
    }
    S state = before.state();
    for (Consumer<? super S> action : decision.actions()) {
      actions.add(() -> action.accept(state));
    }
    return before;
  }
}
