package io.mycelium.audit.replay;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.EntityType;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeEvent;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseEvent;
import io.mycelium.actors.release.ReleaseState;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.audit.proof.ArchiveLog;
import io.mycelium.audit.proof.ReusedIds;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.retention.Retained;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.event.Folding;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.jspecify.annotations.Nullable;

/** The event log as one query reads it: in pages, with checked chains, reporting progress. */
final class History {
  /** Small, because one event may hold a statement of 192 KiB. */
  private static final int PAGE = 250;

  /** Correct clocks differ by less than this. */
  private static final long SKEW_SECONDS = 60;

  private final JournalReader journal;
  private final Instant now;
  private final LongConsumer progress;
  private final @Nullable ReplayPoints points;
  private final Map<Instant, ReplayPoint> loaded = new HashMap<>();
  private long read;
  private boolean metFutureTime;

  /** A type of entity with its own codec and fold. */
  record Kind<E, S extends Folding<E, S>>(String prefix, EventCodec<E> events, S empty) {
    static final Kind<FleetEvent, FleetState> FLEET =
        new Kind<>(prefixOf(FleetSupervisor.KEY), FleetSupervisor.EVENTS, FleetState.EMPTY);
    static final Kind<NodeEvent, NodeState> NODE =
        new Kind<>(prefixOf(NodeActor.KEY), NodeActor.EVENTS, NodeState.EMPTY);
    static final Kind<ComponentEvent, ComponentState> INSTANCE =
        new Kind<>(prefixOf(ComponentActor.KEY), ComponentActor.EVENTS, ComponentState.EMPTY);
    static final Kind<TaskEvent, TaskState> TASK =
        new Kind<>(prefixOf(TaskActor.KEY), TaskActor.EVENTS, new TaskState.Absent());

    static final Kind<ReleaseEvent, ReleaseState> RELEASE =
        new Kind<>(prefixOf(ReleaseActor.KEY), ReleaseActor.EVENTS, ReleaseState.EMPTY);

    static <E, S extends Folding<E, S>> Kind<E, S> of(EntityType<?, E, S> type) {
      return new Kind<>(prefixOf(type.key()), type.events(), type.empty());
    }

    static String prefixOf(EntityTypeKey<?> key) {
      return key.name() + "|";
    }
  }

  /** One event with its place in the feed and the entity's state before it. */
  record Recorded<E, S>(long index, Envelope envelope, E event, S before) {
    Instant time() {
      return envelope.time().wall();
    }
  }

  History(JournalReader journal, @Nullable ReplayPoints points, LongConsumer progress) {
    this(journal, points, progress, Instant.MAX);
  }

  History(
      JournalReader journal, @Nullable ReplayPoints points, LongConsumer progress, Instant now) {
    this.points = points;
    this.journal = journal;
    this.progress = progress;
    this.now = now;
  }

  /**
   * Whether an event had happened by a time. An event with a future time was written under a wrong
   * clock, or follows one that was. It has happened by now, and nothing more is known.
   */
  boolean isBy(Instant event, Instant time) {
    if (event.getEpochSecond() - now.getEpochSecond() > SKEW_SECONDS) {
      metFutureTime = true;
      return now.getEpochSecond() - time.getEpochSecond() <= SKEW_SECONDS;
    }
    return !event.isAfter(time);
  }

  /** Whether the query has read an event with a future time. */
  boolean metFutureTime() {
    return metFutureTime;
  }

  /** Refuses a time before the first event. */
  void requireBegun(Instant time) {
    Instant start = start();
    if (!isBy(start, time)) {
      throw new AuditException(
          Outcome.Reason.INVALID,
          "%s is before the log began; give a time from %s on".formatted(time, start));
    }
  }

  private Instant start() {
    return journal.eventsAfter(0, PAGE).stream()
        .filter(StoredRow::isSealed)
        .map(row -> row.envelope().time().wall())
        .min(Comparator.naturalOrder())
        .orElseThrow(() -> new AuditException(Outcome.Reason.NOT_FOUND, "the event log is empty"));
  }

  /** The state of an entity at a time. */
  <E, S extends Folding<E, S>> S at(Kind<E, S> kind, String id, Instant time) {
    return replay(kind, id, time, _ -> {});
  }

  /** The state of an entity at a time; shows each event up to that time to a visitor. */
  <E, S extends Folding<E, S>> S replay(
      Kind<E, S> kind, String id, Instant time, Consumer<Recorded<E, S>> visitor) {
    Audited<S> start = Retained.start(journal, kind.prefix() + id, kind.empty());
    if (start.sequenceNr() > 0 && !isBy(start.time().wall(), time)) {
      throw new AuditException(
          Outcome.Reason.NOT_FOUND,
          "the events of %s up to %s are sealed"
              .formatted(kind.prefix() + id, start.time().wall()));
    }
    return replay(kind, start, time, visitor);
  }

  /** The newest saved point that has no event after a time; without one, the start of the log. */
  ReplayPoint pointAt(Instant time) {
    return loaded.computeIfAbsent(
        time, _ -> point(name -> !Instant.ofEpochMilli(name.latestMs()).isAfter(time)));
  }

  /** The newest saved point that comes before an event, both in the feed and in time. */
  ReplayPoint pointBefore(Recorded<?, ?> event) {
    return point(
        name -> name.index() < event.index() && name.latestMs() < event.time().toEpochMilli());
  }

  private ReplayPoint point(Predicate<ReplayPoints.Name> test) {
    return points == null ? new ReplayPoint(journal) : points.newest(test);
  }

  /** An instance at a time. Of the events up to the point, the visitor sees those of its trail. */
  ComponentState instance(
      ReplayPoint point,
      InstanceId id,
      Instant time,
      Consumer<Recorded<ComponentEvent, ComponentState>> visitor) {
    ReplayPoint.Instance saved = point.instance(Kind.INSTANCE.prefix() + id).orElse(null);
    if (saved == null) {
      return replay(Kind.INSTANCE, id.toString(), time, visitor);
    }
    saved.trail().kept().forEach(visitor);
    return replay(Kind.INSTANCE, Audited.at(saved.last(), saved.state()), time, visitor);
  }

  /** The time of an entity's first event, unless that is after a time. */
  @Nullable Instant created(Kind<?, ?> kind, String id, Instant time) {
    return journal.envelopes(kind.prefix() + id, 1, 1, 1).stream()
        .map(first -> first.time().wall())
        .filter(created -> isBy(created, time))
        .findFirst()
        .orElse(null);
  }

  private <E, S extends Folding<E, S>> S replay(
      Kind<E, S> kind, Audited<S> from, Instant time, Consumer<Recorded<E, S>> visitor) {
    AtomicReference<S> state = new AtomicReference<>(from.state());
    chain(
        from,
        time,
        (index, envelope) -> {
          E event = kind.events().decode(envelope.payload());
          S before = Objects.requireNonNull(state.get());
          visitor.accept(new Recorded<>(index, envelope, event, before));
          state.set(before.after(event));
        });
    return Objects.requireNonNull(state.get());
  }

  /** Visits the envelopes of one entity up to a time, each with its index in the feed. */
  void chain(String persistenceId, Instant time, BiConsumer<Long, Envelope> visitor) {
    chain(Audited.empty(persistenceId, ""), time, visitor);
  }

  private void chain(Audited<?> from, Instant time, BiConsumer<Long, Envelope> visitor) {
    var _ = until(from, next -> !isBy(next.time().wall(), time), visitor);
  }

  /** The index of the entity's first later event that passes a test; else the largest number. */
  long indexAfter(Envelope event, Predicate<Envelope> test) {
    return until(Audited.at(event, ""), test, (_, _) -> {});
  }

  private long until(
      Audited<?> from, Predicate<Envelope> ends, BiConsumer<Long, Envelope> visitor) {
    String persistenceId = from.persistenceId();
    Audited<?> last = from;
    List<StoredRow> page;
    do {
      page = counted(journal.events(persistenceId, last.sequenceNr() + 1, Long.MAX_VALUE, PAGE));
      for (StoredRow row : page) {
        Envelope next = row.envelope();
        last.follow(next);
        if (ends.test(next)) {
          return row.ordering();
        }
        visitor.accept(row.ordering(), next);
        last = Audited.at(next, "");
      }
    } while (page.size() == PAGE);
    return Long.MAX_VALUE;
  }

  /** Whether events after an index may have left the journal, by archiving or sealing. */
  boolean mayLackEventsAfter(long index) {
    return Stream.of(ArchiveLog.ID, SealLog.ID)
        .flatMap(id -> journal.last(id).stream())
        .anyMatch(row -> row.ordering() > index);
  }

  /** Visits the envelopes of all entities with an id prefix, in the order of the feed. */
  void feed(String prefix, Consumer<Envelope> visitor) {
    feed(prefix, 0, visitor);
  }

  /** Visits the envelopes with an id prefix after an index, in the order of the feed. */
  void feed(String prefix, long index, Consumer<Envelope> visitor) {
    feed(prefix, index, Long.MAX_VALUE, visitor);
  }

  /** The same up to another index. */
  void feed(String prefix, long index, long end, Consumer<Envelope> visitor) {
    feed(prefix, index, end, (_, envelope) -> visitor.accept(envelope));
  }

  /** The same to the end of the log, each with its index. */
  void feed(String prefix, long index, BiConsumer<Long, Envelope> visitor) {
    feed(prefix, index, Long.MAX_VALUE, visitor);
  }

  private void feed(String prefix, long index, long end, BiConsumer<Long, Envelope> visitor) {
    long after = index;
    List<StoredRow> page;
    do {
      page = counted(journal.eventsAfter(after, prefix, PAGE));
      for (StoredRow row : page) {
        if (row.ordering() > end) {
          return;
        }
        visitor.accept(row.ordering(), row.envelope());
        after = row.ordering();
      }
    } while (page.size() == PAGE);
  }

  /** Visits the envelopes with an id prefix before an index, the last first. Reads them twice. */
  void feedBackward(String prefix, long before, BiConsumer<Long, Envelope> visitor) {
    List<Long> starts = new ArrayList<>();
    for (long after = 0; after < before; ) {
      starts.add(after);
      List<StoredRow> page = counted(journal.eventsAfter(after, prefix, PAGE));
      after = page.size() == PAGE ? page.getLast().ordering() : before;
    }
    long end = before;
    for (long after : starts.reversed()) {
      for (StoredRow row : counted(journal.eventsAfter(after, prefix, PAGE)).reversed()) {
        if (row.ordering() < end) {
          visitor.accept(row.ordering(), row.envelope());
        }
      }
      end = after + 1;
    }
  }

  /**
   * Makes ids mean what they meant at an event. If a later entity has taken the id of its own,
   * returns the time of the last event of the earlier one.
   */
  Optional<Instant> resolveIdsAt(Envelope event) {
    String id = event.persistenceId();
    Optional<Long> latest = first(id).map(StoredRow::ordering);
    if (journal instanceof ReusedIds ids) {
      ids.resolveAsOf(event.time().wall());
    }
    return first(id).map(StoredRow::ordering).equals(latest)
        ? Optional.empty()
        : journal.last(id).map(row -> row.envelope().time().wall());
  }

  /** The first event of an entity, whatever its time. */
  Optional<StoredRow> first(String persistenceId) {
    return counted(journal.events(persistenceId, 1, 1, 1)).stream().findFirst();
  }

  /** Whether a read by this event's id finds a later entity, as it can after sealing. */
  boolean isIdReused(Envelope event) {
    return first(event.persistenceId())
        .filter(first -> first.envelope().time().compareTo(event.time()) > 0)
        .isPresent();
  }

  /** The ids of all entities with a prefix, without that. */
  Set<String> allIds(String prefix) {
    Set<String> ids = new HashSet<>();
    for (List<String> page = journal.persistenceIds(prefix, prefix, JournalReader.MAX_LIMIT);
        !page.isEmpty();
        page = journal.persistenceIds(prefix, page.getLast(), JournalReader.MAX_LIMIT)) {
      page.forEach(id -> ids.add(id.substring(prefix.length())));
    }
    return ids;
  }

  /** The first ids, without their type, of the entities of a kind that begin with a text. */
  List<String> ids(Kind<?, ?> kind, String start, int limit) {
    return journal.persistenceIds(kind.prefix() + start, "", limit).stream()
        .map(id -> id.substring(kind.prefix().length()))
        .toList();
  }

  private List<StoredRow> counted(List<StoredRow> page) {
    read += page.size();
    progress.accept(read);
    return page;
  }
}
