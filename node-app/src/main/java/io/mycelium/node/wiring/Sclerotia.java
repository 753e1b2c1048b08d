package io.mycelium.node.wiring;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The reachable sclerotia, which do the work on the feed that need not be done by each member. */
public record Sclerotia(NodeContext context) {
  /** The limit for a short answer. */
  public static final Duration PROMPTLY = Duration.ofSeconds(2);

  /** All reachable sclerotia, in the same order on every member. */
  public List<NodeId> all() {
    return context.reachableCards().stream()
        .filter(card -> card.facts().kind().isSclerotium())
        .map(NodeCard::node)
        .sorted()
        .toList();
  }

  /** Whether this member is a sclerotium. */
  public boolean includeSelf() {
    return all().contains(context.node());
  }

  /** The sclerotia whose work this member uses, in a stable order that spreads the members. */
  public List<NodeId> sources() {
    return sources(all(), context.node());
  }

  /** A sclerotium has no sources, so that it does not pass on what another has falsified. */
  static List<NodeId> sources(List<NodeId> all, NodeId self) {
    List<NodeId> sources = new ArrayList<>(all.contains(self) ? List.of() : all);
    Collections.rotate(sources, self.value().hashCode());
    return sources;
  }

  /** The answer to a route between nodes; empty if none came within the limit. Blocks. */
  public Optional<RelayEndpoint.Answer> ask(
      NodeId node, String route, Map<String, String> query, Duration limit) {
    return CompletableFuture.supplyAsync(
            () -> NodeRelay.of(context).call(node, route, query), Thread::startVirtualThread)
        .completeOnTimeout(Optional.empty(), limit.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(_ -> Optional.empty())
        .join();
  }
}
