package io.mycelium.audit.sealing;

import static java.util.function.Predicate.not;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventFormatException;
import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskLeases;
import io.mycelium.api.NodeId;
import io.mycelium.audit.retention.Retained;
import io.mycelium.audit.retention.TrimmedType;
import io.mycelium.distribution.Digest;
import io.mycelium.persistence.EventRemoval;
import io.mycelium.persistence.EventRemoval.Last;
import io.mycelium.persistence.JournalCopies;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One removal of the sealed events that the fleet no longer needs. Each entity goes before those
 * that it needs, so the journal is consistent after every step, and a removal can be repeated.
 */
public final class SealedRemoval {
  private static final Logger LOG = LoggerFactory.getLogger(SealedRemoval.class);

  /** An entity is trimmed once that frees this many events; a base can be larger than fewer. */
  static final int MIN_TRIMMED = 100;

  private static final int LOG_EVERY = 100_000;

  /** The events of an instance that are read at a time in search of the end of a shared lease. */
  private static final int LOOK_AHEAD = 16;

  private static final int PAGE = 500;
  private static final int ENTITIES_AT_ONCE = 5_000;

  private final JournalReader journal;
  private final EventRemoval store;
  private final long through;
  private final NeededWork needed;

  /** The last sealed events of jobs, their pages and the records of runs. */
  private final Map<String, Last> sealed = new HashMap<>();

  private long removed;

  /** The sealed events of an entity that the journal has, other than the first. */
  private record Span(long from, Last last) {}

  /**
   * A removal of events up to an index, all of which must be in sealed files.
   *
   * @param stepKeys the keys of the items of a job that reuses work
   */
  public SealedRemoval(
      JournalReader journal,
      EventRemoval store,
      long through,
      Function<JobPlan, Stream<Digest>> stepKeys) {
    this.journal = journal;
    this.store = store;
    this.through = through;
    this.needed = new NeededWork(stepKeys);
  }

  /** Returns how many entities were removed whole. Blocks. */
  public long run() {
    store.begin(through);
    Map<String, Span> spans = new TreeMap<>();
    scan("", Long.MAX_VALUE, row -> survey(row, spans));
    needed.endTaskEvents();
    trimLivingEntities(spans);
    forEachId(
        ScheduleActor.KEY,
        id -> needed.addSchedule(Retained.SCHEDULE.upTo(journal, id, Long.MAX_VALUE).state()));
    removeJobs();
    removeSealed(StepLogActor.KEY, this::isRemovableRun);
    forEachId(StepLogActor.KEY, this::addRun);
    removeTasks();
    removeSealed(ItemPageActor.KEY, page -> !needed.hasPage(page));
    store.finish(through);
    return removed;
  }

  private void survey(StoredRow row, Map<String, Span> spans) {
    String id = row.persistenceId();
    if (Retained.is(TaskActor.KEY, id)) {
      needed.addTaskEvent(row, row.ordering() > through);
    } else if (row.ordering() <= through && Retained.ends(id) && Retained.trimmed(id).isEmpty()) {
      sealed.put(id, Last.of(row));
    } else if (row.ordering() <= through && Retained.trimmed(id).isPresent()) {
      spans.merge(
          id,
          new Span(row.sequenceNr(), Last.of(row)),
          (known, next) -> new Span(known.from() == 1 ? next.from() : known.from(), next.last()));
    }
  }

  private void trimLivingEntities(Map<String, Span> spans) {
    String supervisor = Retained.prefixOf(FleetSupervisor.KEY) + FleetSupervisor.ID;
    Set<String> nodes =
        Retained.FLEET.upTo(journal, supervisor, Long.MAX_VALUE).state().nodes().keySet().stream()
            .map(NodeId::value)
            .collect(Collectors.toSet());
    Map<Boolean, List<Span>> byDeparture =
        spans.values().stream().collect(Collectors.partitioningBy(it -> hasDeparted(it, nodes)));
    removed +=
        store.remove(byDeparture.getOrDefault(true, List.of()).stream().map(Span::last).toList());
    byDeparture.getOrDefault(false, List.of()).forEach(this::trim);
  }

  /** Until the loss of a node is sealed, its instances may still have to end their leases. */
  private boolean hasDeparted(Span span, Set<String> nodes) {
    return Retained.nodeOf(span.last().persistenceId())
        .filter(node -> !nodes.contains(node) && !isInUse(Retained.prefixOf(NodeActor.KEY) + node))
        .isPresent();
  }

  private void trim(Span span) {
    String id = span.last().persistenceId();
    long number = span.last().sequenceNr();
    if (number - span.from() >= MIN_TRIMMED) {
      base(id, number).ifPresent(base -> store.trim(base, span.from()));
    }
    if (Retained.is(ComponentActor.KEY, id)) {
      Audited<ComponentState> instance = Retained.INSTANCE.upTo(journal, id, number);
      boolean isStillLoaded = isStillLoaded(instance);
      needed.addInstance(instance.state(), isStillLoaded);
      addSharedAttempts(instance, isStillLoaded);
    }
  }

  /**
   * A sealed task may have run under a shared lease, and be recorded only at that lease's end. If
   * it never was, only its own events tell that it has run on the instance.
   */
  private void addSharedAttempts(Audited<ComponentState> sealed, boolean isStillLoaded) {
    List<Lease> shared =
        sealed.state().leases().stream().filter(lease -> lease.holder().isShared()).toList();
    Audited<ComponentState> later = sealed;
    for (long read = -1; read < later.sequenceNr() && holdsAny(later, shared); ) {
      read = later.sequenceNr();
      later = Retained.INSTANCE.after(later, journal, read + LOOK_AHEAD);
    }
    needed.addInstance(later.state(), isStillLoaded);
    boolean hasUnrecorded =
        holdsAny(later, shared)
            || later.state().attempts().oldestFirst().stream().anyMatch(LeaseHolder::isShared);
    if (isStillLoaded && hasUnrecorded) {
      InstanceId instance = InstanceId.parse(Retained.nameOf(sealed.persistenceId()));
      scan(
          Retained.prefixOf(TaskActor.KEY),
          through,
          row ->
              TaskLeases.maybeShared(row.envelope()).stream()
                  .filter(lease -> new InstanceId(lease.node(), lease.component()).equals(instance))
                  .forEach(lease -> needed.addTask(lease.task().value())));
    }
  }

  private static boolean holdsAny(Audited<ComponentState> instance, List<Lease> leases) {
    return leases.stream().anyMatch(instance.state().leases()::contains);
  }

  /** Whether a slot of this earlier state has not ended since. */
  private boolean isStillLoaded(Audited<ComponentState> earlier) {
    return !earlier.state().liveSlots().isEmpty()
        && Retained.INSTANCE.after(earlier, journal, Long.MAX_VALUE).state().liveSlots().stream()
            .anyMatch(slot -> slot.generation() <= earlier.state().generation());
  }

  /** Empty if the state is too large, or if the entity could not read it back. */
  private Optional<StoredSnapshot> base(String id, long number) {
    TrimmedType<?, ?> type = Retained.trimmed(id).orElseThrow();
    try {
      StoredSnapshot base = StoredSnapshot.decode(type.baseAt(journal, id, number).encoded());
      var _ = type.states().decode(base.state());
      return Optional.of(base).filter(it -> it.sequenceNr() == number);
    } catch (EventFormatException e) {
      LOG.warn("{} keeps its sealed events: {}", id, e.getMessage());
      return Optional.empty();
    }
  }

  /** Only a job in use keeps other jobs, or a chain of them would stay for ever. */
  private void removeJobs() {
    JournalCopies.forEachId(
        after -> journal.openIds(Retained.prefixOf(TaskActor.KEY), after, PAGE),
        id -> needed.addTask(Retained.nameOf(id)));
    forEachId(
        JobActor.KEY,
        id -> {
          if (isInUse(id)) {
            addJob(id);
          }
        });
    removeSealed(JobActor.KEY, not(needed.neededJobs()::contains));
    forEachId(JobActor.KEY, this::addJob);
  }

  /** Whether an entity is open, or has an event that is not sealed. */
  private boolean isInUse(String id) {
    return journal.last(id).filter(last -> last.ordering() > through).isPresent()
        || journal.openIds(id, "", 1).contains(id);
  }

  private void addJob(String id) {
    for (Envelope first : journal.envelopes(id, 1, 1, 1)) {
      needed.addJob(
          new JobName(Retained.nameOf(id)),
          JobState.EMPTY.after(JobActor.EVENTS.decode(first.payload())).plan(),
          () -> retriesOf(id));
    }
  }

  private List<JobEvent.Retried> retriesOf(String job) {
    List<JobEvent.Retried> retries = new ArrayList<>();
    journal.forEach(
        job,
        2,
        row -> {
          if (JobActor.EVENTS.decode(row.envelope().payload()) instanceof JobEvent.Retried retry) {
            retries.add(retry);
          }
        });
    return retries;
  }

  /** The record of a run goes just before its task, so that no new run finds it. */
  private boolean isRemovableRun(String run) {
    return !needed.hasTask(run) && !isInUse(Retained.prefixOf(TaskActor.KEY) + run);
  }

  private void addRun(String id) {
    journal.forEach(
        id,
        1,
        row ->
            needed.addRun(
                Retained.nameOf(id), StepLogActor.EVENTS.decode(row.envelope().payload())));
  }

  private void removeSealed(EntityTypeKey<?> type, Predicate<String> isUnneeded) {
    remove(
        sealed.values().stream().filter(last -> Retained.is(type, last.persistenceId())).toList(),
        isUnneeded);
  }

  /** Tasks are too many to hold. One that is offered before its last event is offered again. */
  private void removeTasks() {
    Map<String, Last> found = new LinkedHashMap<>();
    scan(
        Retained.prefixOf(TaskActor.KEY),
        through,
        row -> {
          if (found.size() >= ENTITIES_AT_ONCE && !found.containsKey(row.persistenceId())) {
            remove(found.values(), task -> !needed.hasTask(task));
            found.clear();
          }
          found.put(row.persistenceId(), Last.of(row));
        });
    remove(found.values(), task -> !needed.hasTask(task));
  }

  private void remove(Collection<Last> entities, Predicate<String> isUnneeded) {
    long before = removed;
    removed +=
        store.remove(
            entities.stream()
                .filter(last -> isUnneeded.test(Retained.nameOf(last.persistenceId())))
                .toList());
    if (removed / LOG_EVERY > before / LOG_EVERY) {
      LOG.info("removed {} sealed entities so far", removed);
    }
  }

  private void forEachId(EntityTypeKey<?> type, Consumer<String> action) {
    JournalCopies.forEachId(
        after -> journal.persistenceIds(Retained.prefixOf(type), after, PAGE), action);
  }

  private void scan(String prefix, long upTo, Consumer<StoredRow> action) {
    List<StoredRow> page;
    long after = 0;
    do {
      page = journal.eventsAfter(after, prefix, PAGE);
      page.stream().filter(row -> row.ordering() <= upTo).forEach(action);
      after = page.isEmpty() ? after : page.getLast().ordering();
    } while (page.size() == PAGE && after < upTo);
  }
}
