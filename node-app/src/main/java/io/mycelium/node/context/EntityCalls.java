package io.mycelium.node.context;

import io.mycelium.actors.event.Entities;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Asks entities on a component's behalf, and fails as the component API says. */
final class EntityCalls {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

  private EntityCalls() {}

  static <M, R> R ask(
      Entities entities, EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message) {
    try {
      return entities.ask(key, id, message, ANSWER_LIMIT).toCompletableFuture().get();
    } catch (InterruptedException e) {
      throw interrupted(e);
    } catch (ExecutionException e) {
      throw unanswered(
          "%s '%s' did not answer within %s; a write may have taken effect"
              .formatted(key.name(), id, ANSWER_LIMIT));
    }
  }

  static IllegalStateException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("the call was interrupted", cause);
  }

  static UncheckedIOException unanswered(String text) {
    return new UncheckedIOException(text, new IOException(text));
  }
}
