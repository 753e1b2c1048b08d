package io.mycelium.node.api.task;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.api.TaskId;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.persistence.JournalReader;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Reads a few tasks again and again, each time as the journal has them then. Only the last event of
 * an unchanged task is read again, since its submission may name a thousand files. Calls block.
 */
public final class RecentTasks {
  private static final int MAX_KEPT = 16;

  private final JournalReader journal;
  private final SequencedMap<TaskId, SoftReference<Reading>> kept = new LinkedHashMap<>();

  /** The digests in its last event cover all earlier ones. */
  private record Reading(StoredTask task, Envelope last) {}

  public RecentTasks(JournalReader journal) {
    this.journal = journal;
  }

  /** See {@link StoredTasks#find}. */
  public Optional<StoredTask> find(TaskId task) {
    String entity = StoredTasks.entityOf(task);
    Optional<Reading> now =
        EntityClient.reading(
            () -> kept(task).filter(known -> isCurrent(entity, known)).or(() -> read(entity)));
    now.ifPresent(reading -> keep(task, reading));
    return now.map(Reading::task);
  }

  private boolean isCurrent(String entity, Reading known) {
    return journal
        .envelopes(entity, known.last().sequenceNr(), Long.MAX_VALUE, 2)
        .equals(List.of(known.last()));
  }

  private Optional<Reading> read(String entity) {
    List<Envelope> events = new ArrayList<>();
    journal.forEach(entity, 1, row -> events.add(row.envelope()));
    return StoredTask.of(events).map(task -> new Reading(task, events.getLast()));
  }

  private synchronized Optional<Reading> kept(TaskId task) {
    return Optional.ofNullable(kept.get(task)).map(SoftReference::get);
  }

  private synchronized void keep(TaskId task, Reading reading) {
    kept.putLast(task, new SoftReference<>(reading));
    if (kept.size() > MAX_KEPT) {
      kept.pollFirstEntry();
    }
  }
}
