package io.mycelium.simulation;

import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.retention.Retained;
import io.mycelium.audit.sealing.SealedRemoval;
import io.mycelium.persistence.EventRemoval;
import io.mycelium.simulation.SimulatedJournal.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;

/**
 * Runs the product's removal of sealed events while the fleet works, and is the store that it
 * removes from. Every event counts as sealed after a minute.
 */
final class Sealing implements EventRemoval {
  private static final String CALL = "the removal of sealed events";

  /** Longer than a fault holds up a message. */
  private static final long RETENTION_MS = 60_000;

  final Map<String, StoredSnapshot> bases = new HashMap<>();
  private final World world;
  private final SimulatedReader store;
  private final List<TaskState.Order> freed = new ArrayList<>();

  Sealing(World world) {
    this.world = world;
    this.store = new SimulatedReader(world);
  }

  /** Starts a removal on a member; {@code again} then gets the plain tasks whose ids are free. */
  void start(int member, Consumer<TaskState.Order> again) {
    if (world.threads.unfinished().contains(CALL)) {
      return;
    }
    long through =
        world.journal.feed.descendingMap().values().stream()
            .filter(row -> isOld(row.atMs()))
            .mapToLong(Row::index)
            .findFirst()
            .orElse(0);
    world.threads.onMember(
        member,
        CALL,
        _ -> {
          var _ = new SealedRemoval(store, this, through, _ -> Stream.empty()).run();
          freed.forEach(again);
          freed.clear();
        });
  }

  private boolean isOld(long atMs) {
    return atMs <= world.time.millis() - RETENTION_MS;
  }

  @Override
  public int remove(List<Last> entities) {
    return store.call(
        () -> {
          List<Last> ended = entities.stream().filter(this::mayGo).toList();
          ended.forEach(last -> remove(last.persistenceId()));
          return ended.size();
        });
  }

  /** A real retention also outlasts the time for which a client repeats its request. */
  private boolean mayGo(Last last) {
    String id = last.persistenceId();
    return world.journal.feed.containsKey(last.ordering())
        && world.journal.highest(id) == last.sequenceNr()
        && !world.journal.isOpen(id)
        && isOld(world.clients.sentAtMs.getOrDefault(id, Long.MIN_VALUE));
  }

  private void remove(String id) {
    String name = Retained.nameOf(id);
    world.story.note(id + " is removed from the journal");
    if (Retained.is(JobActor.KEY, id)) {
      new FinalChecks(world).checkItems(name, world.journal.jobs.of(name));
    } else if (Retained.is(TaskActor.KEY, id)) {
      removeTask(((TaskState.Known) world.journal.tasks.of(name)).order());
    } else if (Retained.is(ItemPageActor.KEY, id)) {
      world.stores.pageRemoved(id);
    }
    world.safety.require(
        Retained.nodeOf(id).filter(this::isInFleet).isEmpty(),
        "NEEDED_STAYS",
        () -> id + " is removed while its node is in the fleet");
    bases.remove(id);
    world.journal.remove(id);
  }

  private boolean isInFleet(String node) {
    return world.journal.fleet.of(FleetSupervisor.ID).nodes().containsKey(new NodeId(node));
  }

  private void removeTask(TaskState.Order order) {
    TaskId task = order.task();
    world.safety.require(
        TaskOrigin.claimedBy(task.value(), TaskOrigin.OfJob.class)
                .map(TaskOrigin.OfJob::job)
                .filter(world.journal.jobs.states::containsKey)
                .isEmpty()
            && world.journal.schedules.states.values().stream()
                .noneMatch(schedule -> schedule.runs().open().contains(task.value())),
        "NEEDED_STAYS",
        () -> task + " is removed before its job or run");
    world.safety.forget(task);
    world.reuse.removed(task);
    if (task.value().matches("task-[0-9]+")) {
      freed.add(order);
    }
  }

  /** The base replaces the entity's own snapshot too, so that its next recovery depends on it. */
  @Override
  public void trim(StoredSnapshot base, long from) {
    String id = base.persistenceId();
    var _ =
        store.call(
            () -> {
              world.story.note("%s gets a base at event %d".formatted(id, base.sequenceNr()));
              Map<Long, Row> old = world.journal.rowsOf(id).subMap(2L, base.sequenceNr());
              old.values().forEach(row -> world.journal.feed.remove(row.index()));
              old.clear();
              bases.put(id, base);
              world.journal.snapshots.put(
                  id,
                  SelectedSnapshot.create(SnapshotMetadata.apply(id, base.sequenceNr(), 0), base));
              return true;
            });
  }

  @Override
  public void begin(long throughIndex) {}

  @Override
  public void finish(long throughIndex) {}
}
