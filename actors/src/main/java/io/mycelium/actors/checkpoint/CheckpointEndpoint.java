package io.mycelium.actors.checkpoint;

import io.mycelium.actors.event.WireMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** One actor on each node, which answers with the node's checkpoints. They prove their signer. */
public final class CheckpointEndpoint {
  private static final ServiceKey<Ask> KEY = ServiceKey.create(Ask.class, "checkpoints");
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  /** Asks for the checkpoints. */
  public record Ask(ActorRef<Held> replyTo) implements WireMessage {}

  /** The checkpoints in their encoded form. */
  public record Held(byte[] checkpoints) implements WireMessage {}

  private CheckpointEndpoint() {}

  /** The endpoint of this node; {@code checkpoints} must not block. */
  public static Behavior<Ask> create(Supplier<byte[]> checkpoints) {
    return Behaviors.setup(
        context -> {
          context.getSystem().receptionist().tell(Receptionist.register(KEY, context.getSelf()));
          return Behaviors.receiveMessage(
              ask -> {
                ask.replyTo().tell(new Held(checkpoints.get()));
                return Behaviors.same();
              });
        });
  }

  /** The answers of the other nodes; one that does not answer in time is left out. Blocks. */
  public static List<Held> ofOthers(ActorSystem<?> system) {
    CompletionStage<Receptionist.Listing> listing =
        AskPattern.ask(
            system.receptionist(),
            replyTo -> Receptionist.find(KEY, replyTo),
            ANSWER_LIMIT,
            system.scheduler());
    List<CompletableFuture<Stream<Held>>> answers =
        inTime(listing)
            .join()
            .flatMap(found -> found.getServiceInstances(KEY).stream())
            .filter(endpoint -> endpoint.path().address().hasGlobalScope())
            .map(endpoint -> inTime(ask(system, endpoint)))
            .toList();
    return answers.stream().flatMap(CompletableFuture::join).toList();
  }

  private static CompletionStage<Held> ask(ActorSystem<?> system, ActorRef<Ask> endpoint) {
    return AskPattern.ask(endpoint, Ask::new, ANSWER_LIMIT, system.scheduler());
  }

  private static <T> CompletableFuture<Stream<T>> inTime(CompletionStage<T> answer) {
    return answer.handle((value, _) -> Stream.ofNullable(value)).toCompletableFuture();
  }
}
