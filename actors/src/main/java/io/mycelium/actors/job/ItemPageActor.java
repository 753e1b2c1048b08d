package io.mycelium.actors.job;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.distribution.Digest;
import java.time.InstantSource;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;

/** Stores one page of items. Readers take the page from the journal. */
public final class ItemPageActor extends AuditedEntity<ItemPageCommand, ItemPage, Boolean> {
  /** The type; the entity id is the {@link #digest} of the page. */
  public static final EntityTypeKey<ItemPageCommand> KEY =
      EntityTypeKey.create(ItemPageCommand.class, "ItemPage");

  /** The codec of the stored event. */
  public static final EventCodec<ItemPage> EVENTS = EventCodec.of(ItemPage.class);

  private final Runnable passivate;

  private ItemPageActor(String digest, InstantSource clock, Runnable passivate) {
    super(PersistenceId.of(KEY.name(), digest), EVENTS, clock);
    this.passivate = passivate;
  }

  /** The entity of a page; {@code shard} is asked to passivate it after each answer. */
  public static Behavior<ItemPageCommand> create(
      String digest, InstantSource clock, ActorRef<ClusterSharding.ShardCommand> shard) {
    return Behaviors.setup(
        context ->
            new ItemPageActor(
                digest,
                clock,
                () -> shard.tell(new ClusterSharding.Passivate<>(context.getSelf()))));
  }

  /** The digest of a page's stored form. */
  public static Digest digest(ItemPage page) {
    return Digest.of(EVENTS.encode(page).bytes());
  }

  @Override
  protected Boolean empty() {
    return false;
  }

  @Override
  protected Boolean after(Boolean stored, ItemPage event) {
    return true;
  }

  @Override
  protected Cause causeOf(ItemPageCommand command) {
    return command instanceof ItemPageCommand.Store store
        ? store.cause()
        : Cause.of("core:job", "stop");
  }

  @Override
  protected Decision<ItemPage, Boolean> decide(Boolean stored, ItemPageCommand command) {
    return switch (command) {
      case ItemPageCommand.Store(var page, boolean again, _, var replyTo) ->
          Decision.<ItemPage, Boolean>persistAll(stored && !again ? List.of() : List.of(page))
              .thenRun(_ -> replyTo.tell(new JobReply.PageStored()))
              .thenRun(_ -> passivate.run());
      case ItemPageCommand.Stop() -> Decision.stop();
    };
  }
}
