package io.mycelium.actors.event;

import io.mycelium.runtime.event.Folding;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.typed.PersistenceId;

/**
 * The base class of entities that bring the fleet in line with a stored rule or plan. Such an
 * entity takes snapshots, runs while it is open, also after its shard has moved, and is passivated
 * otherwise.
 */
public abstract class ReconcilingEntity<C, E, S extends Folding<E, S>>
    extends AuditedEntity<C, E, S> {
  private final EntityType<C, E, S> type;
  private final String id;
  private final Entities entities;
  private final Host<C> host;

  /** The actor that runs an entity, and its shard. */
  public record Host<C>(
      ActorContext<C> context,
      TimerScheduler<C> timers,
      ActorRef<ClusterSharding.ShardCommand> shard) {}

  /** Creates the entity with this id. */
  protected ReconcilingEntity(
      EntityType<C, E, S> type, String id, Host<C> host, Entities entities, InstantSource clock) {
    super(PersistenceId.of(type.key().name(), id), type.events(), clock);
    this.type = type;
    this.id = id;
    this.entities = entities;
    this.host = host;
  }

  /** The behavior that creates an entity when its actor starts. */
  protected static <C> Behavior<C> hosted(
      ActorRef<ClusterSharding.ShardCommand> shard, Function<Host<C>, Behavior<C>> entity) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> entity.apply(new Host<>(context, timers, shard))));
  }

  /** Whether the entity has work in this state. */
  protected abstract boolean isOpen(S state);

  /** Decides a tick: runs the round of an open entity, and passivates any other. */
  protected final Decision<E, S> whileOpen(S state, Function<S, Decision<E, S>> round) {
    if (isOpen(state)) {
      return round.apply(state);
    }
    passivate();
    return Decision.none();
  }

  /** Asks the shard to stop this entity. */
  protected final void passivate() {
    host.shard().tell(new ClusterSharding.Passivate<>(host.context().getSelf()));
  }

  /** Decides the command to stop. */
  protected final Decision<E, S> stop(S state) {
    if (isOpen(state)) {
      // Sharding buffers this until the shard has moved, and so restarts the entity there.
      entities.tell(type.key(), id, type.wake());
    }
    return Decision.stop();
  }

  @Override
  protected final S empty() {
    return type.empty();
  }

  @Override
  protected final S after(S state, E event) {
    return state.after(event);
  }

  @Override
  protected final Optional<EventCodec<S>> states() {
    return Optional.of(type.states());
  }
}
