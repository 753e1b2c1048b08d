package io.mycelium.node.boot;

import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.feed.FeedReserver;
import io.mycelium.actors.feed.OtherReservers;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.Sclerotia;
import io.mycelium.persistence.FeedReservations;
import io.mycelium.persistence.plugin.SystemStore;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.receptionist.Receptionist;

/** Lets the first reachable sclerotium reserve the indexes of the feed for all members. */
record ReserverWiring(NodeContext context) {
  private static final Duration CHOOSE_EVERY = Duration.ofSeconds(1);

  /** Does nothing on a store whose writers do not compete. */
  void start() {
    SystemStore.of(context.system()).reservations().ifPresent(this::start);
  }

  private void start(FeedReservations store) {
    var system = context.system();
    OtherReservers others =
        new OtherReservers(system.scheduler(), System::nanoTime, new SecureRandom());
    context.spawn("feed-reserver", FeedReserver.create(store::reserve));
    store.delegateTo(others::reserve);
    context.repeat(
        Duration.ZERO,
        CHOOSE_EVERY,
        () -> {
          var _ =
              AskPattern.<Receptionist.Command, Receptionist.Listing>ask(
                      system.receptionist(),
                      to -> Receptionist.find(FeedReserver.KEY, to),
                      CHOOSE_EVERY,
                      system.scheduler())
                  .thenAccept(found -> others.use(preferred(found)));
        });
  }

  /** The reservers of the sclerotia that come before this member. */
  private List<ActorRef<FeedReserver.Reserve>> preferred(Receptionist.Listing found) {
    ClusterReach cluster = context.cluster();
    return new Sclerotia(context)
        .all().stream()
            .takeWhile(node -> !node.equals(context.node()))
            .flatMap(
                node ->
                    found.getServiceInstances(FeedReserver.KEY).stream()
                        .filter(reserver -> cluster.home(reserver).equals(Optional.of(node))))
            .toList();
  }
}
