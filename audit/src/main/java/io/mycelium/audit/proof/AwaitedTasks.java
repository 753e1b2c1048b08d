package io.mycelium.audit.proof;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.TaskId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the predecessors whose outputs a dependant has not stored yet; a stub lists none. */
public final class AwaitedTasks {
  private static final Set<String> TYPES = Set.of("task.submitted", "task.predecessor-succeeded");

  private final Map<String, Set<String>> dependants = new HashMap<>();

  /** Takes the next event of any task. */
  public void add(Envelope envelope) {
    if (!TYPES.contains(envelope.payload().type())) {
      return;
    }
    TaskEvent event = TaskActor.EVENTS.decode(envelope.payload());
    if (event instanceof TaskEvent.Submitted submitted) {
      submitted
          .body()
          .work()
          .options()
          .predecessors()
          .forEach(id -> of(id).add(envelope.persistenceId()));
    } else if (event instanceof TaskEvent.PredecessorSucceeded done) {
      of(done.predecessor()).remove(envelope.persistenceId());
      dependants.remove(TaskRows.PREFIX + done.predecessor(), Set.of());
    }
  }

  /** Whether any task awaits the one with this persistence id, or would on a retry. */
  public boolean contains(String task) {
    return dependants.containsKey(task);
  }

  /** The persistence ids for which {@link #contains} holds. */
  public Stream<String> all() {
    return dependants.keySet().stream();
  }

  /** Removes from these tasks each one that a task outside of them awaits, or would on a retry. */
  void keepOutOf(Set<String> archived) {
    boolean changed = true;
    while (changed) {
      changed =
          archived.removeIf(task -> !archived.containsAll(dependants.getOrDefault(task, Set.of())));
    }
  }

  private Set<String> of(TaskId predecessor) {
    return dependants.computeIfAbsent(TaskRows.PREFIX + predecessor, _ -> new HashSet<>());
  }
}
