package io.mycelium.node.erasure;

import io.mycelium.api.NodeId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.persistence.JournalReader;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Applies the log of erasures on a member, from its first entry at each start, and passes entries
 * on to the workers that they name. One caller; blocks.
 */
public final class ErasureFollower implements Runnable {
  private final JournalReader journal;
  private final Consumer<Erasure> local;
  private final RelayedLogs.Relay relay;
  private final Supplier<Set<NodeId>> members;
  private final Map<NodeId, Queue<Erasure>> ofWorkers = new HashMap<>();
  private long next = 1;

  /** A follower that has read nothing yet. */
  public ErasureFollower(
      JournalReader journal,
      Consumer<Erasure> local,
      RelayedLogs.Relay relay,
      Supplier<Set<NodeId>> members) {
    this.journal = journal;
    this.local = local;
    this.relay = relay;
    this.members = members;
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
    ofWorkers.forEach(
        (worker, waiting) -> {
          while (!waiting.isEmpty() && LocalErasure.on(worker, waiting.element(), relay)) {
            waiting.remove();
          }
        });
    ofWorkers.values().removeIf(Queue::isEmpty);
  }

  private void apply(Erasure erasure) {
    local.accept(erasure);
    erasure.nodes().stream()
        .filter(node -> !members.get().contains(node))
        .forEach(node -> ofWorkers.computeIfAbsent(node, _ -> new ArrayDeque<>()).add(erasure));
  }
}
