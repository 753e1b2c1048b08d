package io.mycelium.audit.replay;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.audit.retention.Retained;
import io.mycelium.audit.saved.Fold;
import io.mycelium.audit.saved.SavedInput;
import io.mycelium.audit.saved.SavedOutput;
import io.mycelium.audit.views.RecordedViews;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The state of a replay at an index, as far as it grows with the number of tasks: the list of
 * tasks, and each instance with the events that explain it. Not thread-safe.
 */
final class ReplayPoint implements Fold {
  private static final EventCodec<ComponentState> STATES = EventCodec.of(ComponentState.class);

  private final TaskWindow tasks = new TaskWindow();
  private final Map<String, Instance> instances = new HashMap<>();
  private final Map<String, Audited<ComponentState>> bases = new HashMap<>();
  private final JournalReader journal;
  private long index;
  private long latestMs;

  /** An instance as of its last event. Its state omits the fields that no answer shows. */
  record Instance(Envelope last, ComponentState state, InstanceTrail trail) {}

  /** The point before the first event of a journal. */
  ReplayPoint(JournalReader journal) {
    this.journal = journal;
  }

  /** Folds the next row of the feed, and checks the chain of an instance. */
  @Override
  public void add(StoredRow row) {
    index = row.ordering();
    boolean ofTask = row.persistenceId().startsWith(Kind.TASK.prefix());
    if (ofTask || row.persistenceId().startsWith(Kind.INSTANCE.prefix())) {
      Envelope envelope = row.envelope();
      latestMs = Math.max(latestMs, envelope.time().wallMs());
      if (ofTask) {
        tasks.add(envelope);
      } else {
        addToInstance(row.persistenceId(), envelope);
      }
    }
  }

  private void addToInstance(String id, Envelope envelope) {
    Instance known = instances.get(id);
    Audited<ComponentState> before =
        known == null
            ? bases.computeIfAbsent(id, _ -> Retained.INSTANCE.start(journal, id))
            : Audited.at(known.last(), known.state());
    if (known == null && envelope.sequenceNr() <= before.sequenceNr()) {
      return;
    }
    bases.remove(id);
    if (envelope.sequenceNr() == 1 && known != null) {
      // The instance of a departed node was removed, and has got a late event.
      instances.remove(id);
      addToInstance(id, envelope);
      return;
    }
    before.follow(envelope);
    ComponentEvent event = Kind.INSTANCE.events().decode(envelope.payload());
    InstanceTrail trail = known == null ? new InstanceTrail() : known.trail();
    // A trail asks an earlier state for its bundles and slots, never for its leases.
    ComponentState shape = RecordedViews.withoutAttempts(before.state(), false);
    trail.accept(new Recorded<>(index, envelope, event, shape));
    ComponentState after = RecordedViews.withoutAttempts(before.state().after(event), true);
    instances.put(id, new Instance(envelope, after, trail));
  }

  /** The index of the last event; 0 before the first. */
  long index() {
    return index;
  }

  /** The latest time of an event here. A replay up to an earlier time can't begin at this point. */
  long latestMs() {
    return latestMs;
  }

  /** A copy of the list of tasks. */
  TaskWindow tasks() {
    TaskWindow copy = new TaskWindow();
    copy.addAll(tasks);
    return copy;
  }

  Optional<Instance> instance(String persistenceId) {
    return Optional.ofNullable(instances.get(persistenceId));
  }

  @Override
  public void write(SavedOutput out) {
    tasks.write(out.number(index).number(latestMs));
    out.each(
        instances.values(),
        instance ->
            out.bytes(instance.last().encoded())
                .state(STATES, instance.state())
                .each(
                    instance.trail().kept(),
                    kept ->
                        out.bytes(kept.envelope().encoded())
                            .number(kept.index())
                            .state(STATES, kept.before())));
  }

  static ReplayPoint read(SavedInput in, JournalReader journal) {
    ReplayPoint point = new ReplayPoint(journal);
    point.index = in.number();
    point.latestMs = in.number();
    point.tasks.read(in);
    in.each(
        () -> {
          Envelope last = Envelope.decode(in.bytes());
          ComponentState state = in.state(STATES, ComponentState.class);
          InstanceTrail trail = new InstanceTrail();
          in.each(() -> trail.accept(readRecorded(in)));
          point.instances.put(last.persistenceId(), new Instance(last, state, trail));
        });
    return point;
  }

  private static Recorded<ComponentEvent, ComponentState> readRecorded(SavedInput in) {
    Envelope envelope = Envelope.decode(in.bytes());
    ComponentEvent event = Kind.INSTANCE.events().decode(envelope.payload());
    return new Recorded<>(in.number(), envelope, event, in.state(STATES, ComponentState.class));
  }
}
