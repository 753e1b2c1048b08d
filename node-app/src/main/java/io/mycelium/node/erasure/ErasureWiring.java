package io.mycelium.node.erasure;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.api.NodeId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.file.FileWiring;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import io.mycelium.persistence.JournalReader;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Wires the erasure of tasks on a member. */
public final class ErasureWiring {
  /** A node is told of an erasure at once; this is for one that it has missed, and for workers. */
  private static final Duration FOLLOW_EVERY = Duration.ofSeconds(10);

  private ErasureWiring() {}

  /** Starts to follow the log of erasures, and returns the route. */
  public static Route start(
      NodeContext context,
      LocalErasure local,
      FleetFiles store,
      FileWiring files,
      JournalReader archived,
      Predicate<NodeId> departed) {
    NodeRelay relay = NodeRelay.of(context);
    TaskEraser eraser =
        new TaskEraser(
            new TaskEraser.Ports(
                archived,
                context.entities(),
                StoredTaskKeys.of(context),
                who -> context.store(Erasure.STORE, who),
                store,
                files::needed,
                relay,
                () ->
                    store.peers().names().get().keySet().stream()
                        .filter(node -> context.workers().find(node).isEmpty())
                        .collect(Collectors.toSet())));
    context.repeatBlocking(
        "following erasures",
        FOLLOW_EVERY,
        new ErasureFollower(
            archived,
            local::apply,
            eraser::eraseFurther,
            relay,
            () -> context.reach().get().members(),
            departed.or(context.self().expulsion().revoked()::has)));
    return eraser.route();
  }
}
