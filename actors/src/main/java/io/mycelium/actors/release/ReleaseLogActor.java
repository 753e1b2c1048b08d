package io.mycelium.actors.release;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.StatementKeeper;
import io.mycelium.distribution.trust.PublicKeySet;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;

/**
 * The event-sourced entity that orders all signed release statements. It validates a statement,
 * stores it and then replies; a statement counts only once it is stored. The entity saves no
 * snapshots, so the journal keeps every statement. On a node, {@link ReleaseLogRecovery} spares it
 * the replay, and applying an event writes the statement to the node's {@link StatementKeeper}.
 */
public final class ReleaseLogActor
    extends AuditedEntity<ReleaseLogCommand, ReleaseLogEvent, ReleaseLogState> {
  /** The entity type; its only entity id is {@link #ID}. */
  public static final EntityTypeKey<ReleaseLogCommand> KEY =
      EntityTypeKey.create(ReleaseLogCommand.class, "ReleaseLog");

  /** The entity id. */
  public static final String ID = "releases";

  /** The codec of the stored events. */
  public static final EventCodec<ReleaseLogEvent> EVENTS = EventCodec.of(ReleaseLogEvent.class);

  private static final Cause CAUSE = Cause.of("core:release-log", "read");

  private final ReleaseLog empty;
  private final long maxBytes;

  private final Optional<StatementKeeper> store;

  private ReleaseLogActor(
      PublicKeySet root, long maxBytes, InstantSource clock, Optional<StatementKeeper> store) {
    super(PersistenceId.of(KEY.name(), ID), EVENTS, clock);
    this.empty = ReleaseLog.rootedIn(root);
    this.maxBytes = maxBytes;
    this.store = store;
  }

  /** Creates the entity for the fleet with this root key; it verifies all events at a recovery. */
  public static Behavior<ReleaseLogCommand> create(PublicKeySet root, InstantSource clock) {
    return create(root, clock, Optional.empty());
  }

  /** Creates the entity on a node, which shares its verified statements with it. */
  public static Behavior<ReleaseLogCommand> create(
      PublicKeySet root, InstantSource clock, Optional<StatementKeeper> store) {
    return Behaviors.setup(
        context ->
            new ReleaseLogActor(
                root, ReleaseLogLimit.from(context.getSystem().settings().config()), clock, store));
  }

  @Override
  protected Optional<String> recoveryPlugin() {
    return store.map(_ -> ReleaseLogRecovery.PLUGIN);
  }

  @Override
  protected ReleaseLogState empty() {
    return new ReleaseLogState(empty);
  }

  @Override
  protected ReleaseLogState after(ReleaseLogState state, ReleaseLogEvent event) {
    return store.map(own -> state.after(event, own)).orElseGet(() -> state.after(event));
  }

  @Override
  protected Cause causeOf(ReleaseLogCommand command) {
    return switch (command) {
      case ReleaseLogCommand.Append append -> append.cause();
      case ReleaseLogCommand.Read ignored -> CAUSE;
      case ReleaseLogCommand.ReadOutlines ignored -> CAUSE;
      case ReleaseLogCommand.Head ignored -> CAUSE;
      case ReleaseLogCommand.Stop ignored -> CAUSE;
    };
  }

  @Override
  protected Decision<ReleaseLogEvent, ReleaseLogState> decide(
      ReleaseLogState state, ReleaseLogCommand command) {
    return switch (command) {
      case ReleaseLogCommand.Append(byte[] statement, var cause, var replyTo) ->
          switch (ReleaseLogDecisions.append(state, statement, maxBytes)) {
            case ReleaseLogDecisions.Verdict.New(var event, var reply) ->
                Decision.<ReleaseLogEvent, ReleaseLogState>persist(event)
                    .thenReply(replyTo::tell, after -> reply);
            case ReleaseLogDecisions.Verdict.Unchanged(var reply) ->
                Decision.reply(replyTo::tell, reply);
          };
      case ReleaseLogCommand.Read(long fromIndex, int max, var replyTo) ->
          Decision.reply(replyTo::tell, ReleaseLogDecisions.read(state, fromIndex, max));
      case ReleaseLogCommand.ReadOutlines(long fromIndex, var replyTo) ->
          Decision.reply(
              replyTo::tell, new ReleaseLogReply.Outlines(state.log().outlinesFrom(fromIndex)));
      case ReleaseLogCommand.Head(var replyTo) ->
          Decision.reply(replyTo::tell, ReleaseLogDecisions.head(state.log()));
      case ReleaseLogCommand.Stop() -> Decision.stop();
    };
  }
}
