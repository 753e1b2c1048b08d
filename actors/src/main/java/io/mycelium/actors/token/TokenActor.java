package io.mycelium.actors.token;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EventCodec;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;

/** The event-sourced list of API tokens. */
public final class TokenActor extends AuditedEntity<TokenCommand, TokenEvent, TokenState> {
  /** The entity type; its only entity id is {@link #ID}. */
  public static final EntityTypeKey<TokenCommand> KEY =
      EntityTypeKey.create(TokenCommand.class, "Tokens");

  /** The entity id. */
  public static final String ID = "api";

  /** The codec of the stored events. */
  public static final EventCodec<TokenEvent> EVENTS = EventCodec.of(TokenEvent.class);

  /** The codec of snapshots. */
  public static final EventCodec<TokenState> STATES = EventCodec.of(TokenState.class);

  /** The cause of changes that were made in a machine's directory. */
  public static final Cause FROM_DIRECTORY = Cause.of("core:tokens", "merge");

  private final InstantSource clock;
  private final InstantSource settled;

  private TokenActor(InstantSource clock, InstantSource settled) {
    super(PersistenceId.of(KEY.name(), ID), EVENTS, clock);
    this.clock = clock;
    this.settled = settled;
  }

  /**
   * Creates the entity.
   *
   * @param settled the clock by which expired tokens are deleted; it follows a step ahead late
   */
  public static Behavior<TokenCommand> create(InstantSource clock, InstantSource settled) {
    return Behaviors.setup(_ -> new TokenActor(clock, settled));
  }

  @Override
  protected TokenState empty() {
    return TokenState.EMPTY;
  }

  @Override
  protected TokenState after(TokenState state, TokenEvent event) {
    return state.after(event);
  }

  @Override
  protected Optional<EventCodec<TokenState>> states() {
    return Optional.of(STATES);
  }

  @Override
  protected Cause causeOf(TokenCommand command, TokenEvent event) {
    return event instanceof TokenEvent.Expired
        ? FROM_DIRECTORY.withCommand("expire")
        : causeOf(command);
  }

  @Override
  protected Cause causeOf(TokenCommand command) {
    return command instanceof TokenCommand.Merge merge ? merge.cause() : FROM_DIRECTORY;
  }

  @Override
  protected Decision<TokenEvent, TokenState> decide(TokenState state, TokenCommand command) {
    return switch (command) {
      case TokenCommand.Merge(var tokens, var revoked, long revision, _, var replyTo) -> {
        Instant now = clock.instant();
        // The settled clock reads a file, and matters only for an expired token.
        boolean anyExpired = state.expiredAt(now).findAny().isPresent();
        Instant settledNow = anyExpired ? settled.instant() : now;
        yield Decision.<TokenEvent, TokenState>persistAll(
                TokenDecisions.merge(state, tokens, revoked, now, settledNow))
            .thenReply(replyTo::tell, after -> reply(after, revision));
      }
      case TokenCommand.Stop() -> Decision.stop();
    };
  }

  private TokenReply reply(TokenState state, long known) {
    TokenReply.Current current = state.at(clock.instant());
    return current.revision() == known ? new TokenReply.Unchanged() : current;
  }
}
