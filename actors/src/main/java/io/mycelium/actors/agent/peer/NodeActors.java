package io.mycelium.actors.agent.peer;

import io.mycelium.api.NodeId;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** Finds the actors that members have registered under a key. */
public interface NodeActors {
  /** An actor on a member. */
  interface Found<C> {
    /** The member's address as this node knows it, whatever the actor claims. */
    InetAddress address();

    /** Asks the actor; fails without an answer within the limit. */
    <R> CompletionStage<R> ask(Function<ActorRef<R>, C> question, Duration limit);
  }

  /** The actor of a node; empty if it has none now. */
  <C> CompletionStage<Optional<Found<C>>> find(ServiceKey<C> key, NodeId node);

  /** The same, but waits for the actor of a node that has only just started. */
  default <C> CompletionStage<Optional<Found<C>>> await(ServiceKey<C> key, NodeId node) {
    return find(key, node);
  }
}
