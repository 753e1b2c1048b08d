package io.mycelium.actors.agent.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.peer.RateClass;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.swarm.SourceTurns;
import io.mycelium.runtime.fetch.Peers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds peers for a download. It asks the nodes whose spores may list the bundle, and a few
 * rendezvous nodes that every downloader asks and that therefore know the other downloaders. Each
 * node that answers with a ticket becomes a source; one that does not answer in time is left out.
 */
public final class PeerSearch implements Peers {
  /** The most nodes that are asked at once, besides the rendezvous nodes. */
  public static final int MAX_ASKED = 16;

  /** The number of a bundle's rendezvous nodes: the first in the order of {@link SourceTurns}. */
  static final int MEETING_PLACES = 3;

  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
  private static final Logger LOG = LoggerFactory.getLogger(PeerSearch.class);

  private final PeerEndpoints doors;
  private final NodeId self;
  private final Sight sight;
  private final Transport transport;
  private final PeerReputation reputation;
  private final RandomGenerator random;

  /**
   * A node's local knowledge of the other nodes.
   *
   * @param holders the nodes whose spores may list a bundle, best first
   * @param zones the zone of each node that can be reached, this one included
   * @param seekers the nodes that have recently asked this node for a bundle
   * @param urgent which bundles are fetched before all others
   */
  public record Sight(
      Function<Digest, List<NodeId>> holders,
      Supplier<Map<NodeId, String>> zones,
      RecentRequesters seekers,
      Predicate<Digest> urgent) {}

  /**
   * @param doors the endpoints of the other nodes
   * @param reputation which nodes are asked before others, and which are not
   * @param random spreads the requests over the peers; must be thread-safe
   */
  public PeerSearch(
      PeerEndpoints doors,
      NodeId self,
      Sight sight,
      Transport transport,
      PeerReputation reputation,
      RandomGenerator random) {
    this.doors = doors;
    this.self = self;
    this.sight = sight;
    this.transport = transport;
    this.reputation = reputation;
    this.random = random;
  }

  @Override
  public PeerFinder finder(Digest root, RateClass rateClass) {
    return new Search(root, sight.urgent().test(root) ? RateClass.URGENT : rateClass, List.of());
  }

  /** The search for content that no card lists: these holders know the other downloaders. */
  public Peers among(List<NodeId> holders) {
    return (root, rateClass) -> new Search(root, rateClass, holders);
  }

  @Override
  public void learn(DownloadReport report) {
    reputation.learn(report);
  }

  /** The search of one download. */
  private final class Search implements PeerFinder {
    private final Digest root;
    private final RateClass rateClass;

    /** The holders, if they are known; else the cards name them. */
    private final List<NodeId> known;

    /** The round of the search in which each node was last asked. */
    private final Map<NodeId, Integer> asked = new HashMap<>();

    private int looks;

    Search(Digest root, RateClass rateClass, List<NodeId> known) {
      this.known = known;
      this.root = root;
      this.rateClass = rateClass;
    }

    /** Asks in two waves, and blocks each time until all have answered or timed out. */
    @Override
    public synchronized Found find() {
      looks++;
      Map<NodeId, String> zones = sight.zones().get();
      Set<NodeId> first =
          new LinkedHashSet<>(choose(known.isEmpty() ? sight.holders().apply(root) : known, zones));
      if (known.isEmpty()) {
        SourceTurns.bringers(root, zones.keySet()).stream()
            .limit(MEETING_PLACES)
            .forEach(first::add);
      }
      Map<NodeId, PeerEndpoint.Holding> answers = ask(first);
      Set<NodeId> seekers = new LinkedHashSet<>(sight.seekers().besides(root, self));
      answers.values().forEach(answer -> seekers.addAll(seekersOf(answer)));
      seekers.remove(self);
      answers.putAll(
          ask(choose(seekers.stream().filter(node -> !answers.containsKey(node)).toList(), zones)));
      List<Source> sources = sources(answers, zones);
      List<NodeId> fetching = fetching(seekers, answers, zones);
      if (!known.isEmpty()) {
        // A seeker without a part of a file has not given up: it reads in order, or is about to
        // begin.
        answers.values().removeIf(PeerEndpoint.Holding.NotHeld.class::isInstance);
      }
      return new Found(sources, fetching, fetching(seekers, answers, zones).size());
    }

    /** Chooses the nodes that were asked least recently, and among them this zone's first. */
    private List<NodeId> choose(List<NodeId> nodes, Map<NodeId, String> zones) {
      List<NodeId> spread = new ArrayList<>(nodes);
      Collections.shuffle(spread, random);
      return reputation.order(spread).stream()
          .sorted(
              Comparator.<NodeId>comparingInt(node -> asked.getOrDefault(node, 0))
                  .thenComparing(node -> kind(node, zones)))
          .limit(MAX_ASKED)
          .toList();
    }

    private Map<NodeId, PeerEndpoint.Holding> ask(Collection<NodeId> nodes) {
      Map<NodeId, CompletableFuture<Optional<PeerEndpoints.Answer>>> asking = new LinkedHashMap<>();
      for (NodeId node : nodes) {
        if (!node.equals(self)) {
          asked.put(node, looks);
          asking.put(node, PeerSearch.this.ask(node, root).toCompletableFuture());
        }
      }
      Map<NodeId, PeerEndpoint.Holding> answers = new LinkedHashMap<>();
      asking.forEach(
          (node, answer) -> answer.join().ifPresent(each -> answers.put(node, heard(each))));
      return answers;
    }

    private List<Source> sources(
        Map<NodeId, PeerEndpoint.Holding> answers, Map<NodeId, String> zones) {
      Map<NodeId, Source> offering = new LinkedHashMap<>();
      answers.forEach(
          (node, answer) -> {
            if (answer instanceof PeerEndpoint.Holding.Offered offered) {
              offering.put(node, sourceOf(offered, rateClass, kind(node, zones)));
            } else if (answer instanceof PeerEndpoint.Holding.Refused refused) {
              LOG.info("{} does not give {}: {}", node, root, refused.reason());
            }
          });
      return reputation.order(List.copyOf(offering.keySet())).stream()
          .map(node -> reputation.bounded(node, Objects.requireNonNull(offering.get(node))))
          .toList();
    }

    /** The nodes of this zone that have asked for the bundle and did not get all of it yet. */
    private List<NodeId> fetching(
        Set<NodeId> seekers, Map<NodeId, PeerEndpoint.Holding> answers, Map<NodeId, String> zones) {
      Set<NodeId> nodes = new LinkedHashSet<>(seekers);
      answers.forEach(
          (node, answer) -> {
            if (answer instanceof PeerEndpoint.Holding.Offered offered && !offered.whole()) {
              nodes.add(node);
            } else {
              nodes.remove(node);
            }
          });
      nodes.removeIf(node -> kind(node, zones) != SourceKind.PEER);
      return nodes.isEmpty() ? List.of() : Stream.concat(Stream.of(self), nodes.stream()).toList();
    }
  }

  /** A node with an unknown zone counts as being in another zone. */
  private SourceKind kind(NodeId node, Map<NodeId, String> zones) {
    String zone = zones.get(node);
    return zone != null && zone.equals(zones.get(self)) ? SourceKind.PEER : SourceKind.DISTANT_PEER;
  }

  private static List<NodeId> seekersOf(PeerEndpoint.Holding answer) {
    return switch (answer) {
      case PeerEndpoint.Holding.Offered offered -> offered.seekers();
      case PeerEndpoint.Holding.NotHeld notHeld -> notHeld.seekers();
      case PeerEndpoint.Holding.Refused refused -> List.of();
    };
  }

  private CompletionStage<Optional<PeerEndpoints.Answer>> ask(NodeId node, Digest root) {
    return doors
        .holdingOf(node, root)
        .exceptionally(
            failure -> {
              LOG.info("{} did not say whether it has {}: {}", node, root, failure.getMessage());
              return Optional.empty();
            });
  }

  /** Takes in the complaints of an answer before any peer is chosen. */
  private PeerEndpoint.Holding heard(PeerEndpoints.Answer answer) {
    if (answer.holding() instanceof PeerEndpoint.Holding.Offered offered) {
      reputation.hear(offered.node(), answer.address(), offered.complaints());
    }
    return answer.holding();
  }

  private Source sourceOf(
      PeerEndpoint.Holding.Offered offered, RateClass rateClass, SourceKind kind) {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.ofLiteral(offered.host()), offered.dataPort());
    return new P2PClient(
        new P2PClient.Offer(offered.node(), kind, address, offered.ticket(), offered.describes()),
        self,
        rateClass,
        transport,
        CONNECT_LIMIT);
  }
}
