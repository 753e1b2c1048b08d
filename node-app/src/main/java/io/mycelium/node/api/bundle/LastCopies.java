package io.mycelium.node.api.bundle;

import io.mycelium.actors.agent.peer.PeerEndpoint;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.NodesApi.LastCopiesFacts;
import io.mycelium.machine.identity.FleetMember;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Finds the data that only one node has: the authority's key, bundles, and the files of tasks.
 *
 * @param roster empty for a fleet on one machine, whose directory outlasts any of its nodes
 * @param files counts the files of tasks that only a node has
 */
public record LastCopies(
    Supplier<List<FleetMember>> roster,
    Supplier<Set<NodeId>> reachable,
    Supplier<ReleaseLog> log,
    Function<NodeId, CompletionStage<PeerEndpoint.Inventory>> inventories,
    ToLongFunction<NodeId> files) {

  /** The facts {@code authority-key}, {@code bundles} and {@code files}. Blocks. */
  public Resource of(NodeId node) {
    // A worker serves no bundle, so it counts as a holder of none.
    List<FleetMember> members =
        roster.get().stream().filter(each -> !each.removed() && !each.worker()).toList();
    Set<NodeId> running = reachable.get();
    List<FleetMember> own =
        members.stream().filter(each -> each.id().equals(node.value())).toList();
    List<FleetMember> others =
        members.stream()
            .filter(each -> !own.contains(each) && running.contains(new NodeId(each.id())))
            .toList();
    boolean lastKey =
        own.stream().anyMatch(FleetMember::authority)
            && others.stream().noneMatch(FleetMember::authority);
    List<String> bundles = own.isEmpty() ? List.of() : lastBundles(node, others);
    return Resource.of(
        node.value(), new LastCopiesFacts(lastKey, bundles, files.applyAsLong(node)));
  }

  /** A node that does not answer may have any bundle, and counts as a holder of none. */
  private List<String> lastBundles(NodeId node, List<FleetMember> others) {
    CompletableFuture<Optional<PeerEndpoint.Inventory>> own = ask(node);
    List<CompletableFuture<Optional<PeerEndpoint.Inventory>>> asked =
        others.stream().map(each -> ask(new NodeId(each.id()))).toList();
    List<PeerEndpoint.Inventory> elsewhere =
        asked.stream().flatMap(each -> each.join().stream()).toList();

    return log.get()
        .bundles()
        .filter(release -> release.withdrawn().isEmpty())
        .map(Release::publication)
        .filter(release -> own.join().map(held -> held.has(release.root())).orElse(true))
        .filter(release -> elsewhere.stream().noneMatch(held -> held.has(release.root())))
        .map(release -> release.component() + "@" + release.bundleVersion())
        .sorted()
        .toList();
  }

  private CompletableFuture<Optional<PeerEndpoint.Inventory>> ask(NodeId node) {
    return inventories
        .apply(node)
        .handle((held, _) -> Optional.ofNullable(held))
        .toCompletableFuture();
  }
}
