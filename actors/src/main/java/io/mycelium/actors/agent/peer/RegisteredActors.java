package io.mycelium.actors.agent.peer;

import io.mycelium.api.NodeId;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * Finds actors through the cluster's receptionist. Any member can register an actor under the key
 * of another, so only one that is on the node counts.
 *
 * @param home the node that an actor is on, as the cluster knows it
 */
record RegisteredActors(ActorSystem<?> system, Function<ActorRef<?>, Optional<NodeId>> home)
    implements NodeActors {
  private static final Duration FIND_LIMIT = Duration.ofSeconds(1);

  private record Registered<C>(ActorRef<C> actor, Scheduler scheduler) implements Found<C> {
    @Override
    public InetAddress address() {
      return actor
          .path()
          .address()
          .getHost()
          .flatMap(PeerEndpoints::literal)
          .orElseGet(InetAddress::getLoopbackAddress);
    }

    @Override
    public <R> CompletionStage<R> ask(Function<ActorRef<R>, C> question, Duration limit) {
      return AskPattern.ask(actor, question::apply, limit, scheduler);
    }
  }

  @Override
  public <C> CompletionStage<Optional<Found<C>>> find(ServiceKey<C> key, NodeId node) {
    CompletionStage<Receptionist.Listing> listing =
        AskPattern.ask(
            system.receptionist(),
            replyTo -> Receptionist.find(key, replyTo),
            FIND_LIMIT,
            system.scheduler());
    return listing.thenApply(
        found ->
            found.getServiceInstances(key).stream()
                .filter(actor -> home.apply(actor).filter(node::equals).isPresent())
                .findFirst()
                .map(actor -> new Registered<>(actor, system.scheduler())));
  }
}
