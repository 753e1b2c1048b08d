package io.mycelium.node.boot;

import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.peer.PeerEndpoint;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.release.Publication;
import io.mycelium.machine.settings.CacheSettings;
import io.mycelium.machine.source.FleetSource;
import io.mycelium.node.file.MissingFiles;
import io.mycelium.node.problem.CopyProblems;
import io.mycelium.node.problem.Finding;
import io.mycelium.node.problem.ProblemBoard;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Asks the members for their copies of bundles and needed files, for the list of problems. */
final class CopyChecks {
  private static final Duration EVERY = Duration.ofSeconds(15);

  /** How long the healing of copies may take after its delay. */
  private static final Duration HEALING = Duration.ofMinutes(5);

  private final NodeContext context;
  private final BundleAccess access;
  private final MissingFiles files;
  private final FleetSource source;

  CopyChecks(NodeContext context, NodeFeatures features) {
    this.context = context;
    this.access = features.dataPlane.access();
    this.files = features.files.missing();
    this.source = new FleetSource(context.self().directory().source());
  }

  void addTo(ProblemBoard board) {
    board.add("copies", EVERY, this::bundles);
    board.add("needed files", EVERY, this::neededFiles);
  }

  private List<Finding> neededFiles() {
    FilePeers.Absent absent = files.current();
    return CopyProblems.ofMissingFiles(absent.files(), absent.isCertain());
  }

  private List<Finding> bundles() {
    CacheSettings cache = context.settings().cache();
    int wanted = cache.rules().minCopies();
    if (wanted == 0 && !context.settings().sources().isEmpty()) {
      // The operator leaves the bundles to the trusted sources.
      return List.of();
    }
    List<NodeCard> cards = context.reachableCards();
    Map<NodeId, PeerEndpoint.Inventory> held = inventories(cards);
    List<CopyProblems.Copies> copies =
        context
            .registry()
            .verified()
            .bundles()
            .filter(release -> release.withdrawn().isEmpty())
            .map(release -> copies(release.publication(), cards, held))
            .toList();
    boolean isCertain = held.keySet().containsAll(context.reach().get().members());
    return CopyProblems.ofBundles(copies, wanted, cache.healAfter().plus(HEALING), isCertain);
  }

  /** The bundles of those nodes that answer. */
  private Map<NodeId, PeerEndpoint.Inventory> inventories(List<NodeCard> cards) {
    Map<NodeId, PeerEndpoint.Inventory> held = new ConcurrentHashMap<>();
    cards.stream()
        .map(NodeCard::node)
        .map(node -> context.peers().inventoryOf(node).thenAccept(answer -> held.put(node, answer)))
        .toList()
        .forEach(asked -> asked.exceptionally(_ -> null).toCompletableFuture().join());
    return held;
  }

  private CopyProblems.Copies copies(
      Publication bundle, List<NodeCard> cards, Map<NodeId, PeerEndpoint.Inventory> held) {
    Digest root = bundle.root();
    long holders = machines(cards, node -> held.containsKey(node) && held.get(node).has(root));
    return new CopyProblems.Copies(
        bundle.component() + "@" + bundle.bundleVersion(),
        // In a fleet on one machine, no node lists the source folder.
        holders == 0 && source.has(root) ? 1 : holders,
        machines(
            cards,
            node -> context.registry().isOpen(root) || access.refusal(root, node).isEmpty()));
  }

  private static long machines(List<NodeCard> cards, Predicate<NodeId> counts) {
    return cards.stream()
        .filter(card -> counts.test(card.node()))
        .map(card -> card.facts().host())
        .distinct()
        .count();
  }
}
