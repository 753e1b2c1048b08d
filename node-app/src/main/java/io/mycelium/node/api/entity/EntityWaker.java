package io.mycelium.node.api.entity;

import io.mycelium.actors.event.EntityType;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** Wakes the open entities of a type periodically, since sharding restarts none by itself. */
public record EntityWaker(NodeContext context, OpenEntities open) {
  private static final Duration ALL_EVERY = Duration.ofSeconds(5);
  private static final Duration SHARE_EVERY = Duration.ofSeconds(10);

  /** Lets this member wake all entities of a type that has few. */
  public void wakeAll(ResourceKind kind, EntityType<?, ?, ?> type) {
    context.repeatBlocking("waking " + kind.path(), ALL_EVERY, () -> wake(type, _ -> true));
  }

  /** Lets this member wake its share of a type that has many. */
  public void wakeShare(ResourceKind kind, EntityType<?, ?, ?> type) {
    AtomicInteger rounds = new AtomicInteger();
    context.repeatBlocking(
        "waking " + kind.path(),
        SHARE_EVERY,
        () ->
            wake(
                type,
                share(
                    context.node(), context.reach().get().reachable(), rounds.incrementAndGet())));
  }

  private <C> void wake(EntityType<C, ?, ?> type, Predicate<String> chosen) {
    open.of(type.key()).stream()
        .filter(chosen)
        .forEach(name -> context.entities().tell(type.key(), name, type.wake()));
  }

  /** A node wakes its own share, and the other nodes' shares in turn, in case one is stuck. */
  static Predicate<String> share(NodeId self, Set<NodeId> nodes, int round) {
    int count = Math.max(1, nodes.size());
    long own = nodes.stream().filter(node -> node.compareTo(self) < 0).count();
    return name -> {
      int distance = Math.floorMod(name.hashCode() - own, count);
      return distance == 0 || distance == round % count;
    };
  }
}
