package io.mycelium.actors.feed;

import io.mycelium.actors.event.WireMessage;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** One actor on each member, which reserves indexes of the feed for the others. */
public final class FeedReserver {
  /** Members of version 0.2.0 register none, so they are never asked. */
  public static final ServiceKey<Reserve> KEY = ServiceKey.create(Reserve.class, "feed-reserver");

  /** So many events of an entity, from a sequence number on. */
  public record Claim(String id, long sequenceNr, int count) {}

  /** Asks for consecutive indexes. A failure has no answer. */
  public record Reserve(List<Claim> claims, ActorRef<Reserved> replyTo) implements WireMessage {}

  /** The claims have the indexes from this one on, in their order. */
  public record Reserved(long firstIndex) implements WireMessage {}

  private FeedReserver() {}

  /** The reserver of this member; {@code store} gives the first index, and must not block. */
  public static Behavior<Reserve> create(Function<List<Claim>, CompletionStage<Long>> store) {
    return Behaviors.setup(
        context -> {
          context.getSystem().receptionist().tell(Receptionist.register(KEY, context.getSelf()));
          return Behaviors.receiveMessage(
              ask -> {
                var _ =
                    store
                        .apply(ask.claims())
                        .thenAccept(first -> ask.replyTo().tell(new Reserved(first)));
                return Behaviors.same();
              });
        });
  }
}
