package io.mycelium.node.erasure;

import io.mycelium.api.NodeId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.distribution.Digest;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.persistence.JournalReader;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Applies the log of erasures on a member, from its first entry at each start, and passes entries
 * on to the workers that they name. One caller; blocks.
 */
public final class ErasureFollower implements Runnable {
  private final JournalReader journal;
  private final Function<Erasure, List<Digest>> local;
  private final BiConsumer<Erasure, List<Digest>> further;
  private final RelayedLogs.Relay relay;
  private final Supplier<Set<NodeId>> members;
  private final Predicate<NodeId> removed;
  private final Map<NodeId, Queue<Erasure>> ofWorkers = new HashMap<>();
  private long next = 1;

  /**
   * A follower that has read nothing yet.
   *
   * @param further erases the files that a node names in answer to an entry
   * @param removed whether a node has left for good, so that no entry can reach it; may block
   */
  public ErasureFollower(
      JournalReader journal,
      Function<Erasure, List<Digest>> local,
      BiConsumer<Erasure, List<Digest>> further,
      RelayedLogs.Relay relay,
      Supplier<Set<NodeId>> members,
      Predicate<NodeId> removed) {
    this.journal = journal;
    this.local = local;
    this.further = further;
    this.relay = relay;
    this.members = members;
    this.removed = removed;
  }

  @Override
  public void run() {
    journal.forEach(
        Erasure.ENTITY,
        next,
        row -> {
          Erasure.of(row.envelope()).filter(Erasure::done).ifPresent(this::apply);
          next = row.sequenceNr() + 1;
        });
    // Members follow the log by themselves.
    ofWorkers.keySet().removeAll(members.get());
    ofWorkers.keySet().removeIf(removed);
    ofWorkers.forEach(
        (worker, waiting) -> {
          while (!waiting.isEmpty() && applyOn(worker, waiting.element())) {
            waiting.remove();
          }
        });
    ofWorkers.values().removeIf(Queue::isEmpty);
  }

  private boolean applyOn(NodeId worker, Erasure erasure) {
    Optional<List<Digest>> answer = LocalErasure.on(worker, erasure, relay);
    answer.ifPresent(files -> further.accept(erasure, files));
    return answer.isPresent();
  }

  private void apply(Erasure erasure) {
    further.accept(erasure, local.apply(erasure));
    erasure.nodes().stream()
        .filter(node -> !members.get().contains(node))
        .forEach(node -> ofWorkers.computeIfAbsent(node, _ -> new ArrayDeque<>()).add(erasure));
  }
}
