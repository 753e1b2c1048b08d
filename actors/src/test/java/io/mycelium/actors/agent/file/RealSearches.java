package io.mycelium.actors.agent.file;

import io.mycelium.actors.agent.peer.DeliveryNotes;
import io.mycelium.actors.agent.peer.NodeActors;
import io.mycelium.actors.agent.peer.PeerEndpoint;
import io.mycelium.actors.agent.peer.PeerEndpoint.Share;
import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.agent.peer.PeerReputation;
import io.mycelium.actors.agent.peer.PeerSearch;
import io.mycelium.actors.agent.peer.RecentRequesters;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.Cards;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ChunkRecheck;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.peer.TicketBook;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.distribution.reputation.ReputationFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** The real {@link PeerSearch} and {@link PeerEndpoint} for the nodes of one zone. */
final class RealSearches implements AutoCloseable {
  private final ActorTestKit actors;
  private final Path folder;
  private final ComponentDiskCache cache;
  private final Map<NodeId, String> zones = new ConcurrentHashMap<>();
  private final Map<ServiceKey<?>, ActorRef<?>> endpoints = new ConcurrentHashMap<>();
  private final Map<ActorRef<?>, NodeId> askers = new ConcurrentHashMap<>();

  RealSearches(ActorTestKit actors, Path folder) {
    this.actors = actors;
    this.folder = folder;
    this.cache = new ComponentDiskCache(folder, CacheLimits.defaults());
  }

  PeerSearch join(NodeId id, InetSocketAddress data, TicketBook tickets, FileDownloads files) {
    CardSigner signer = Cards.newNode();
    InstantSource clock = InstantSource.system();
    PeerEndpoints others = new PeerEndpoints(seenFrom(id));
    Reputation opinions = new Reputation(id, clock, new SecureRandom());
    ReputationFile saved = new ReputationFile(folder.resolveSibling(id.shortForm()), opinions);
    PeerReputation reputation =
        new PeerReputation(
            others,
            new PeerReputation.Ports(opinions, saved, (_, _) -> Optional.empty(), signer, clock));
    RecentRequesters seekers = new RecentRequesters(() -> 0);
    PeerEndpoint.Terms terms =
        new PeerEndpoint.Terms(
            root ->
                files.isComplete(root)
                    ? Share.WHOLE
                    : files.isOnItsWay(root) ? Share.PART : Share.NOTHING,
            Set::of,
            BundleAccess.ALL,
            replyTo -> Optional.ofNullable(askers.get(replyTo)),
            reputation,
            seekers);
    zones.put(id, "zone");
    endpoints.put(
        PeerEndpoint.keyOf(id),
        actors.spawn(
            PeerEndpoint.create(
                new PeerEndpoint.Address(id, data.getAddress().getHostAddress(), data.getPort()),
                tickets,
                terms,
                new DeliveryNotes(new ChunkRecheck(cache), signer, clock, Runnable::run))));
    PeerSearch.Sight sight = new PeerSearch.Sight(_ -> List.of(), () -> zones, seekers, _ -> false);
    return new PeerSearch(others, id, sight, Transport.plain(), reputation, new SecureRandom());
  }

  /** All nodes share an actor system, so each request records its sender. */
  private NodeActors seenFrom(NodeId asker) {
    return new NodeActors() {
      @Override
      public <C> CompletionStage<Optional<Found<C>>> find(ServiceKey<C> key, NodeId node) {
        return CompletableFuture.completedStage(
            Optional.ofNullable(endpoints.get(key))
                .map(actor -> found(actor.<C>unsafeUpcast(), asker)));
      }
    };
  }

  private <C> NodeActors.Found<C> found(ActorRef<C> actor, NodeId asker) {
    return new NodeActors.Found<>() {
      @Override
      public InetAddress address() {
        return InetAddress.getLoopbackAddress();
      }

      @Override
      public <R> CompletionStage<R> ask(Function<ActorRef<R>, C> question, Duration limit) {
        return AskPattern.<C, R>ask(
            actor,
            replyTo -> {
              askers.put(replyTo, asker);
              return question.apply(replyTo);
            },
            limit,
            actors.scheduler());
      }
    };
  }

  @Override
  public void close() {
    endpoints.values().forEach(actors::stop);
    cache.close();
  }
}
