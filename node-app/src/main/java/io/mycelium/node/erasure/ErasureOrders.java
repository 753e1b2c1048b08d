package io.mycelium.node.erasure;

import io.mycelium.api.NodeId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.distribution.Digest;
import io.mycelium.node.log.RelayedLogs;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/**
 * Brings an erasure to every node. Any worker may have cached a file, so all are told at once, and
 * the entry in the log names those that {@link ErasureFollower} must tell later. Blocks.
 *
 * @param members the nodes that follow the log by themselves
 * @param known all nodes that are not removed, running or not
 */
public record ErasureOrders(
    RelayedLogs.Relay relay, Supplier<Set<NodeId>> members, Supplier<Set<NodeId>> known) {
  private static final int AT_ONCE = 16;

  /** Records an erasure in as many entries as it needs; returns the files that the nodes name. */
  Set<Digest> send(Erasure whole, ErasureLog log, Tally tally) {
    Set<NodeId> others = new TreeSet<>(known.get());
    others.addAll(relay.reachable());
    whole.nodes().stream().filter(node -> !others.contains(node)).forEach(tally::removed);
    Set<NodeId> involved = new TreeSet<>(members.get());
    involved.addAll(whole.nodes());
    others.removeAll(involved);
    Set<Digest> further = new TreeSet<>();
    for (List<Digest> files : ErasureLog.parts(whole.files(), Erasure.MAX_FILES)) {
      Set<NodeId> named = new TreeSet<>(whole.nodes());
      if (!files.isEmpty()) {
        tell(others, whole.part(List.of(), files), tally, further);
        others.stream().filter(tally::isBehind).forEach(named::add);
      }
      ErasureLog.parts(List.copyOf(named), Erasure.MAX_NODES)
          .forEach(nodes -> log.writer().accept(whole.part(nodes, files)));
      tell(involved, whole.part(List.of(), files), tally, further);
    }
    return further;
  }

  /** A node that has missed one order gets the rest from the log, so it delays only that one. */
  private void tell(Collection<NodeId> nodes, Erasure order, Tally tally, Set<Digest> further) {
    nodes.stream()
        .filter(node -> !tally.isBehind(node))
        .gather(
            Gatherers.mapConcurrent(
                AT_ONCE, node -> Map.entry(node, LocalErasure.on(node, order, relay))))
        .forEach(
            answer ->
                answer
                    .getValue()
                    .ifPresentOrElse(further::addAll, () -> tally.behind(answer.getKey())));
  }
}
