package io.mycelium.actors.step;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.event.EventType;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;

/** Appends the progress of one run. Readers take it from the journal, as {@link RunSteps}. */
public final class StepLogActor
    extends AuditedEntity<StepLogCommand, StepsRecorded, StepLogActor.Count> {
  /** The type; the entity id is that of the run's task. */
  public static final EntityTypeKey<StepLogCommand> KEY =
      EntityTypeKey.create(StepLogCommand.class, "StepLog");

  /** The codec of the stored event. */
  public static final EventCodec<StepsRecorded> EVENTS = EventCodec.of(StepsRecorded.class);

  static final EventCodec<Count> STATES = EventCodec.of(Count.class);

  private static final Duration IDLE = Duration.ofSeconds(30);

  /** The event is in the journal. */
  public record Stored() implements WireMessage {}

  /** How many events are stored. */
  @EventType(name = "run.state")
  public record Count(long events) {}

  private final Runnable passivate;
  private boolean used;

  private StepLogActor(String run, InstantSource clock, Runnable passivate) {
    super(PersistenceId.of(KEY.name(), run), EVENTS, clock);
    this.passivate = passivate;
  }

  /** The entity of a run; {@code shard} is asked to passivate it while it is idle. */
  public static Behavior<StepLogCommand> create(
      String run, InstantSource clock, ActorRef<ClusterSharding.ShardCommand> shard) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new StepLogActor(
                            run,
                            clock,
                            () -> shard.tell(new ClusterSharding.Passivate<>(context.getSelf())))
                        .repeating(timers, new StepLogCommand.Tick(), IDLE)));
  }

  /** The persistence id of a run's record. */
  public static String entityOf(TaskId run) {
    return PersistenceId.of(KEY.name(), run.value()).id();
  }

  @Override
  protected Count empty() {
    return new Count(0);
  }

  @Override
  protected Count after(Count state, StepsRecorded event) {
    return new Count(state.events() + 1);
  }

  @Override
  protected Optional<EventCodec<Count>> states() {
    return Optional.of(STATES);
  }

  @Override
  protected Cause causeOf(StepLogCommand command) {
    return command instanceof StepLogCommand.Append append
        ? append.cause()
        : Cause.of("core:task", "stop");
  }

  @Override
  protected Decision<StepsRecorded, Count> decide(Count state, StepLogCommand command) {
    return switch (command) {
      case StepLogCommand.Append(var event, _, var replyTo) -> {
        used = true;
        yield Decision.<StepsRecorded, Count>persist(event)
            .thenRun(_ -> replyTo.tell(new Stored()));
      }
      case StepLogCommand.Tick() -> {
        if (!used) {
          passivate.run();
        }
        used = false;
        yield Decision.none();
      }
      case StepLogCommand.Stop() -> Decision.stop();
    };
  }
}
