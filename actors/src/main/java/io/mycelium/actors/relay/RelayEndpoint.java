package io.mycelium.actors.relay;

import io.mycelium.actors.event.WireMessage;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** One actor on each node, which runs the API requests that other nodes have authorised. */
public final class RelayEndpoint {
  /** The key under which each member registers its endpoint. */
  public static final ServiceKey<Call> KEY = ServiceKey.create(Call.class, "api-relay");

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
}
