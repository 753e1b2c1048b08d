package io.mycelium.actors.relay;

import io.mycelium.actors.event.WireMessage;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** One actor on each node, which runs the API requests that other nodes have authorised. */
public final class RelayEndpoint {
  private static final ServiceKey<Call> KEY = ServiceKey.create(Call.class, "api-relay");
  private static final Duration FIND_LIMIT = Duration.ofSeconds(3);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(25);

  /**
   * A request without a body.
   *
   * @param route the method, a space and the path's template
   * @param path the values of the template's placeholders
   */
  public record Request(
      String route,
      Map<String, String> path,
      Map<String, String> query,
      String principal,
      String role) {}

  /** Runs a request. */
  public record Call(Request request, ActorRef<Answer> replyTo) implements WireMessage {}

  /** The HTTP status and the JSON body. */
  public record Answer(int status, String json) implements WireMessage {}

  private RelayEndpoint() {}

  /** The endpoint of this node; {@code handler} runs on {@code blocking}. */
  public static Behavior<Call> create(Function<Request, Answer> handler, Executor blocking) {
    return Behaviors.setup(
        context -> {
          context.getSystem().receptionist().tell(Receptionist.register(KEY, context.getSelf()));
          return Behaviors.receiveMessage(
              call -> {
                blocking.execute(() -> call.replyTo().tell(handler.apply(call.request())));
                return Behaviors.same();
              });
        });
  }

  /** The answer of the endpoint that {@code wanted} accepts; empty if none came. Blocks. */
  public static Optional<Answer> call(
      ActorSystem<?> system, Predicate<ActorRef<?>> wanted, Request request) {
    CompletionStage<Receptionist.Listing> listing =
        AskPattern.ask(
            system.receptionist(),
            replyTo -> Receptionist.find(KEY, replyTo),
            FIND_LIMIT,
            system.scheduler());
    return inTime(listing)
        .flatMap(found -> found.getServiceInstances(KEY).stream().filter(wanted).findFirst())
        .flatMap(endpoint -> ask(system, endpoint, call -> call, request));
  }

  /** The answer of an actor that takes calls in its own messages; empty if none came. Blocks. */
  public static <M> Optional<Answer> ask(
      ActorSystem<?> system, ActorRef<M> actor, Function<Call, M> message, Request request) {
    return inTime(
        AskPattern.<M, Answer>ask(
            actor,
            replyTo -> message.apply(new Call(request, replyTo)),
            ANSWER_LIMIT,
            system.scheduler()));
  }

  private static <T> Optional<T> inTime(CompletionStage<T> answer) {
    return answer.handle((value, _) -> Optional.ofNullable(value)).toCompletableFuture().join();
  }
}
