package io.mycelium.node.worker;

import io.mycelium.actors.agent.peer.NodeActors;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.api.NodeId;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.node.link.Recipient;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** The entities and the members' endpoints, as a worker reaches them through its gateway. */
public record LinkEntities(LinkCalls calls, SporeBoard spores) implements Entities, NodeActors {
  @Override
  public <M> void tell(EntityTypeKey<M> key, String id, M message) {
    switch (message) {
      case KeyValueCommand.Watch watch -> calls.watch(id, watch);
      case KeyValueCommand.Unwatch unwatch -> calls.unwatch(id, unwatch);
      case ComponentCommand command ->
          calls.tell(Recipient.INSTANCE, InstanceId.parse(id).component().value(), command);
      default -> calls.tell(recipientOf(message), id, message);
    }
  }

  @Override
  public <M, R> CompletionStage<R> ask(
      EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message, Duration timeout) {
    return ask(id, message, timeout);
  }

  @Override
  public <C> CompletionStage<Optional<Found<C>>> find(ServiceKey<C> key, NodeId node) {
    return CompletableFuture.completedStage(
        Optional.ofNullable(spores.current().cards().get(node))
            .filter(card -> card.facts().dataPort() != 0)
            .map(card -> new OnMember<>(this, card)));
  }

  private record OnMember<C>(LinkEntities link, NodeCard card) implements Found<C> {
    @Override
    public InetAddress address() {
      return InetAddress.ofLiteral(card.facts().host());
    }

    @Override
    public <R> CompletionStage<R> ask(Function<ActorRef<R>, C> question, Duration limit) {
      return link.ask(card.node().value(), question, limit);
    }
  }

  @SuppressWarnings("unchecked") // The recipient's replies have the type that its requests name.
  private <M, R> CompletionStage<R> ask(
      String id, Function<ActorRef<R>, M> message, Duration limit) {
    M request = message.apply(CallbackRef.nobody());
    return calls
        .ask(recipientOf(request), id, request, limit)
        .thenApply(
            reply ->
                (R)
                    (reply instanceof Recipient.PeerReply(var holding, var note)
                        ? Objects.<Object>requireNonNullElse(holding, note)
                        : reply));
  }

  private static Recipient recipientOf(Object message) {
    return Stream.of(Recipient.values())
        .filter(each -> each.request().isInstance(message))
        .findFirst()
        .orElseThrow(
            () -> new IllegalStateException("a worker can't send " + message.getClass().getName()));
  }
}
