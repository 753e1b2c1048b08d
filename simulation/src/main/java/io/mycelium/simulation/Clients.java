package io.mycelium.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Users of the fleet, who repeat each request at some ready node until it is answered. */
final class Clients {
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  /** The accepted tasks, each with the last state that a client was told. */
  final Map<String, String> acknowledged = new TreeMap<>();

  /** The entities that owe an answer. */
  final List<String> unanswered = new ArrayList<>();

  /** The open connections to each service, on every member. */
  final Map<String, Integer> connections = new HashMap<>();

  /** When each entity was last sent a request. */
  final Map<String, Long> sentAtMs = new HashMap<>();

  private final World world;

  Clients(World world) {
    this.world = world;
  }

  /** Sends a request until it gets a reply. */
  <M, R> void ask(
      EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> request, Consumer<R> then) {
    String entity = key.name() + "|" + id;
    unanswered.add(entity);
    CompletableFuture<R> first = new CompletableFuture<>();
    var _ =
        first.thenAccept(
            reply ->
                world.time.afterMs(
                    0,
                    () -> {
                      unanswered.remove(entity);
                      then.accept(reply);
                    }));
    repeat(entity, first, node -> node.ask(key, id, request, PATIENCE));
  }

  private <R> void repeat(
      String entity, CompletableFuture<R> first, Function<NodeProcess, CompletableFuture<R>> send) {
    if (first.isDone()) {
      return;
    }
    sentAtMs.put(entity, world.time.millis());
    List<NodeProcess> ready = world.cluster.ready();
    if (!ready.isEmpty()) {
      var _ =
          send.apply(ready.get((int) world.time.draw(0, ready.size()))).thenAccept(first::complete);
    }
    world.time.afterMs(PATIENCE.toMillis(), () -> repeat(entity, first, send));
  }
}
