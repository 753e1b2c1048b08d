package io.mycelium.actors.feed;

import io.mycelium.actors.event.WireMessage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** One actor on each member, which reserves indexes of the feed for the others. */
public final class FeedReserver {
  /** The receptionist key of all reservers. */
  public static final ServiceKey<Reserve> KEY = ServiceKey.create(Reserve.class, "feed-reserver");

  /** So many events of an entity, from a sequence number on. */
  public record Claim(String id, long sequenceNr, int count) {}

  /** Asks for consecutive indexes; {@code request} is random. A failure has no answer. */
  public record Reserve(long request, List<Claim> claims, ActorRef<Reserved> replyTo)
      implements WireMessage {}

  /** The claims of that request have the indexes from this one on, in their order. */
  public record Reserved(long request, long firstIndex) implements WireMessage {}

  private FeedReserver() {}

  /** The reserver of this member; {@code store} gives the first index, and must not block. */
  public static Behavior<Reserve> create(Function<List<Claim>, CompletableFuture<Long>> store) {
    return Behaviors.setup(
        context -> {
          context.getSystem().receptionist().tell(Receptionist.register(KEY, context.getSelf()));
          return Behaviors.receiveMessage(
              ask -> {
                var _ =
                    store
                        .apply(ask.claims())
                        // Withdraws the request once its asker has given up.
                        .orTimeout(OtherReservers.ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                        .thenAccept(
                            first -> ask.replyTo().tell(new Reserved(ask.request(), first)));
                return Behaviors.same();
              });
        });
  }
}
