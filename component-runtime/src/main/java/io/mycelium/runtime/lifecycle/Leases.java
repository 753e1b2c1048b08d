package io.mycelium.runtime.lifecycle;

import io.mycelium.api.TaskId;
import io.mycelium.distribution.PersistentMap;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The live leases of an instance as an immutable list, oldest first, with indexes by task and by
 * generation. Adding or removing a lease shares almost all of the list.
 */
final class Leases extends AbstractList<Lease> {
  private static final Leases NONE =
      new Leases(PersistentMap.empty(), PersistentMap.empty(), PersistentMap.empty(), 0);

  private final PersistentMap<Long, Lease> byAge;
  private final PersistentMap<TaskId, List<Entry>> byTask;
  private final PersistentMap<Long, Integer> counts;
  private final long nextAge;

  /** Made on first use; threads that race make equal lists. */
  private @Nullable List<Lease> oldestFirst;

  private record Entry(long age, Lease lease) {}

  private Leases(
      PersistentMap<Long, Lease> byAge,
      PersistentMap<TaskId, List<Entry>> byTask,
      PersistentMap<Long, Integer> counts,
      long nextAge) {
    this.byAge = byAge;
    this.byTask = byTask;
    this.counts = counts;
    this.nextAge = nextAge;
  }

  /** The list itself if it has the indexes, or else a copy with them. */
  static Leases of(List<Lease> leases) {
    if (leases instanceof Leases indexed) {
      return indexed;
    }
    Leases all = NONE;
    for (Lease lease : leases) {
      all = all.with(lease);
    }
    return all;
  }

  /** These leases and a newer one. */
  Leases with(Lease lease) {
    List<Entry> entries = new ArrayList<>(entries(lease.task()));
    entries.add(new Entry(nextAge, lease));
    return new Leases(
        byAge.with(nextAge, lease),
        byTask.with(lease.task(), entries),
        counted(lease.generation(), 1),
        nextAge + 1);
  }

  /** These leases without one, if it is among them. */
  Leases without(Lease lease) {
    int index = ofTask(lease.task()).indexOf(lease);
    if (index < 0) {
      return this;
    }
    List<Entry> entries = new ArrayList<>(entries(lease.task()));
    long age = entries.remove(index).age();
    return new Leases(
        byAge.without(age),
        entries.isEmpty() ? byTask.without(lease.task()) : byTask.with(lease.task(), entries),
        counted(lease.generation(), -1),
        nextAge);
  }

  /** The leases of all attempts of a task, oldest first. */
  List<Lease> ofTask(TaskId task) {
    List<Lease> leases = new ArrayList<>();
    entries(task).forEach(entry -> leases.add(entry.lease()));
    return leases;
  }

  /** The number of leases on a slot. */
  int count(long generation) {
    return Objects.requireNonNullElse(counts.get(generation), 0);
  }

  @Override
  public boolean contains(@Nullable Object other) {
    return other instanceof Lease lease && ofTask(lease.task()).contains(lease);
  }

  @Override
  public Lease get(int index) {
    List<Lease> all = oldestFirst;
    if (all == null) {
      all = byAge.values();
      oldestFirst = all;
    }
    return all.get(index);
  }

  @Override
  public int size() {
    return byAge.size();
  }

  private List<Entry> entries(TaskId task) {
    return Objects.requireNonNullElse(byTask.get(task), List.of());
  }

  private PersistentMap<Long, Integer> counted(long generation, int change) {
    int count = count(generation) + change;
    return count == 0 ? counts.without(generation) : counts.with(generation, count);
  }
}
