package io.mycelium.actors.agent.peer;

import io.mycelium.api.NodeId;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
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
 * @param isArriving whether a node's registrations may still be on their way to this one
 */
record RegisteredActors(
    ActorSystem<?> system,
    Function<ActorRef<?>, Optional<NodeId>> home,
    Predicate<NodeId> isArriving)
    implements NodeActors {
  private static final Duration FIND_LIMIT = Duration.ofSeconds(3);
  private static final Executor SOON = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);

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

  @Override
  public <C> CompletionStage<Optional<Found<C>>> await(ServiceKey<C> key, NodeId node) {
    return find(key, node)
        .thenCompose(
            found ->
                found.isEmpty() && isArriving.test(node)
                    ? CompletableFuture.completedStage(node)
                        .thenComposeAsync(again -> await(key, again), SOON)
                    : CompletableFuture.completedStage(found));
  }
}
