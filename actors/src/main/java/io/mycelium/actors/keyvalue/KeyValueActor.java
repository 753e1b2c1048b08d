package io.mycelium.actors.keyvalue;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.api.ComponentId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;

/** The event-sourced entity of one fleet-wide key-value store, of a component or the core. */
public final class KeyValueActor
    extends AuditedEntity<KeyValueCommand, KeyValueEvent, KeyValueState> {
  /** Entity ids are component ids, or {@code core:} and a name for a store of the core. */
  public static final EntityTypeKey<KeyValueCommand> KEY =
      EntityTypeKey.create(KeyValueCommand.class, "KeyValue");

  /** How long a watch lasts unless it is repeated. */
  public static final Duration WATCH_TTL = Duration.ofSeconds(30);

  /** The most watchers of one store: four for each node of the largest fleet. */
  public static final int MAX_WATCHERS = 16_384;

  /** The most bytes of all values of one store. */
  public static final long MAX_TOTAL_BYTES = KeyValueDecisions.MAX_TOTAL_BYTES;

  /** The codec of the stored events. */
  public static final EventCodec<KeyValueEvent> EVENTS = EventCodec.of(KeyValueEvent.class);

  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(5);

  /** The most commands that share a write, which then has at most 512 KiB of values. */
  private static final int MAX_BATCH = 16;

  private final LongSupplier nanos;
  private final Map<Watcher, Watching> watchers = new LinkedHashMap<>();

  private record Watcher(ActorRef<KeyValuePush> to, String prefix) {}

  /** The expiry of a watch, and the last revision that was sent to the watcher. */
  private record Watching(long untilNanos, long revision) {}

  private KeyValueActor(String store, InstantSource clock, LongSupplier nanos) {
    super(PersistenceId.of(KEY.name(), store), EVENTS, clock);
    this.nanos = nanos;
  }

  /** Creates the store of a component; {@code nanos} is the monotonic clock for watch expiry. */
  public static Behavior<KeyValueCommand> create(
      ComponentId component, InstantSource clock, LongSupplier nanos) {
    return create(component.value(), clock, nanos);
  }

  /** Creates the store with this entity id. */
  public static Behavior<KeyValueCommand> create(
      String store, InstantSource clock, LongSupplier nanos) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  KeyValueActor entity = new KeyValueActor(store, clock, nanos);
                  var _ = entity.repeating(timers, new KeyValueCommand.Sweep(), SWEEP_INTERVAL);
                  return entity.batching(
                      KeyValueCommand.class, KeyValueActor::isAboutAKey, MAX_BATCH);
                }));
  }

  private static boolean isAboutAKey(KeyValueCommand command) {
    return command instanceof KeyValueCommand.Write || command instanceof KeyValueCommand.Get;
  }

  @Override
  protected KeyValueState empty() {
    return KeyValueState.EMPTY;
  }

  @Override
  protected KeyValueState after(KeyValueState state, KeyValueEvent event) {
    return state.after(event);
  }

  @Override
  protected Optional<EventCodec<KeyValueState>> states() {
    return Optional.of(KeyValueState.CODEC);
  }

  @Override
  protected Cause causeOf(KeyValueCommand command) {
    return switch (command) {
      case KeyValueCommand.Write write -> write.cause();
      case KeyValueCommand.Get get -> Cause.of("core", "get");
      case KeyValueCommand.Page page -> Cause.of("core", "page");
      case KeyValueCommand.Watch watch -> Cause.of("core", "watch");
      case KeyValueCommand.Unwatch unwatch -> Cause.of("core", "unwatch");
      case KeyValueCommand.Sweep sweep -> Cause.of("core", "sweep");
      case KeyValueCommand.Stop stop -> Cause.of("core", "stop");
    };
  }

  @Override
  protected Decision<KeyValueEvent, KeyValueState> decide(
      KeyValueState state, KeyValueCommand command) {
    return switch (command) {
      case KeyValueCommand.Get(var key, var replyTo) ->
          Decision.reply(
              replyTo::tell, new KeyValueReply.Found(state.entry(key).stream().toList()));
      case KeyValueCommand.Page(var prefix, var after, var replyTo) ->
          Decision.reply(replyTo::tell, KeyValueDecisions.page(state, prefix, after));
      case KeyValueCommand.Write write ->
          write(KeyValueDecisions.write(state, write), write.replyTo());
      case KeyValueCommand.Watch watch -> watch(state, watch);
      case KeyValueCommand.Unwatch(var watcher) -> {
        watchers.keySet().removeIf(is -> is.to().equals(watcher));
        yield Decision.none();
      }
      case KeyValueCommand.Sweep() -> {
        long now = nanos.getAsLong();
        watchers.values().removeIf(is -> is.untilNanos() - now <= 0);
        yield Decision.none();
      }
      case KeyValueCommand.Stop() -> Decision.stop();
    };
  }

  private Decision<KeyValueEvent, KeyValueState> write(
      KeyValueDecisions.Outcome outcome, ActorRef<KeyValueReply> replyTo) {
    return Decision.<KeyValueEvent, KeyValueState>persistAll(outcome.events())
        .thenRun(after -> replyTo.tell(outcome.reply()))
        .thenRun(after -> push(after, outcome.events()));
  }

  private void push(KeyValueState state, List<KeyValueEvent> events) {
    if (!events.isEmpty()) {
      watchers.replaceAll((watcher, watching) -> push(state, watcher, watching));
    }
  }

  private Watching push(KeyValueState state, Watcher watcher, Watching watching) {
    if (state.changedSince(watcher.prefix(), watching.revision()).isEmpty()) {
      return watching;
    }
    KeyValueDecisions.changes(state, watcher.prefix(), watching.revision())
        .forEach(watcher.to()::tell);
    return new Watching(watching.untilNanos(), state.revision());
  }

  private Decision<KeyValueEvent, KeyValueState> watch(
      KeyValueState state, KeyValueCommand.Watch watch) {
    Watcher watcher = new Watcher(watch.watcher(), watch.prefix());
    if (watchers.size() >= MAX_WATCHERS && !watchers.containsKey(watcher)) {
      String reason =
          "%d watchers are here, allowed are %d".formatted(watchers.size(), MAX_WATCHERS);
      return Decision.reply(
          watch.watcher()::tell, new KeyValuePush.NotWatched(watch.prefix(), reason));
    }
    KeyValueDecisions.changes(state, watch.prefix(), watch.revision())
        .forEach(message -> watch.watcher().tell(message));
    watchers.put(watcher, new Watching(nanos.getAsLong() + WATCH_TTL.toNanos(), state.revision()));
    return Decision.none();
  }
}
