package io.mycelium.actors.componentaudit;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.runtime.event.EventType;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;

/** An event-sourced actor that appends the audit events of one component on one node. */
public final class ComponentAuditActor
    extends AuditedEntity<
        ComponentAuditActor.Command, ComponentAuditActor.Recorded, ComponentAuditActor.Count> {
  /** Entity ids are {@code COMPONENT/NODE}. */
  public static final EntityTypeKey<Command> KEY =
      EntityTypeKey.create(Command.class, "ComponentAudit");

  /** Reads and writes the stored events. */
  public static final EventCodec<Recorded> EVENTS = EventCodec.of(Recorded.class);

  private static final EventCodec<Count> STATES = EventCodec.of(Count.class);

  /** The most events that share a write, which then has at most 256 KiB of their data. */
  private static final int MAX_BATCH = 16;

  /** The commands of the entity. */
  public sealed interface Command extends WireMessage {
    /** Appends an event. */
    record Append(Recorded event, ActorRef<Appended> replyTo) implements Command {}

    /** Stops before the shard moves or the entity is passivated. */
    record Stop() implements Command {}
  }

  /** The event is stored under this number. */
  public record Appended(long number) implements WireMessage {}

  /** An event of a component, with the component's own type and version. */
  @EventType(name = "component-audit.recorded")
  public record Recorded(String type, int version, byte[] data) {}

  /** How many events are stored. */
  @EventType(name = "component-audit.state")
  public record Count(long events) {}

  private final Cause cause;

  private ComponentAuditActor(String id, InstantSource clock) {
    super(PersistenceId.of(KEY.name(), id), EVENTS, clock);
    this.cause = Cause.of("component:" + id, "audit");
  }

  /** Creates the entity with this id. */
  public static Behavior<Command> create(String id, InstantSource clock) {
    return Behaviors.setup(
        _ ->
            new ComponentAuditActor(id, clock)
                .batching(Command.class, Command.Append.class::isInstance, MAX_BATCH));
  }

  @Override
  protected Count empty() {
    return new Count(0);
  }

  @Override
  protected Count after(Count state, Recorded event) {
    return new Count(state.events() + 1);
  }

  @Override
  protected Optional<EventCodec<Count>> states() {
    return Optional.of(STATES);
  }

  @Override
  protected Cause causeOf(Command command) {
    return cause;
  }

  @Override
  protected Decision<Recorded, Count> decide(Count state, Command command) {
    return switch (command) {
      case Command.Append(var event, var replyTo) ->
          Decision.<Recorded, Count>persist(event)
              .thenRun(after -> replyTo.tell(new Appended(after.events())));
      case Command.Stop() -> Decision.stop();
    };
  }
}
