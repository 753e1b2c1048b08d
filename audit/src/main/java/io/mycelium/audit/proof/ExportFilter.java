package io.mycelium.audit.proof;

import io.mycelium.actors.event.Envelope;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Selects the events of an export, asked in the order of the feed. An entity is included from its
 * first event or not at all, so that its state can be replayed.
 */
final class ExportFilter implements Predicate<StoredRow> {
  private final Instant from;
  private final Instant to;

  /** The included tasks that have not ended; at first those that were open at {@link #from}. */
  private final Set<String> open = new HashSet<>();

  /** Tasks that were retried are always included: they outlive an outcome. */
  private final Set<String> retried = new HashSet<>();

  private ExportFilter(Instant from, Instant to) {
    this.from = from;
    this.to = to;
  }

  static Predicate<StoredRow> of(JournalReader journal, ExportHeader.Scope scope) {
    Instant to = scope.to() == null ? Instant.MAX : scope.to();
    if (scope.from() == null) {
      return row -> scope.to() == null || !row.envelope().time().wall().isAfter(to);
    }
    ExportFilter filter = new ExportFilter(scope.from(), to);
    TaskRows.scan(journal, _ -> {}, filter::noteIfOpen);
    return filter;
  }

  private void noteIfOpen(Envelope event) {
    if (TaskRows.reopens(event)) {
      retried.add(event.persistenceId());
    } else if (event.time().wall().isBefore(from)) {
      if (event.sequenceNr() == 1) {
        open.add(event.persistenceId());
      } else if (TaskRows.ends(event)) {
        open.remove(event.persistenceId());
      }
    }
  }

  @Override
  public boolean test(StoredRow row) {
    Envelope event = row.envelope();
    Instant time = event.time().wall();
    if (time.isAfter(to)) {
      return false;
    }
    if (!TaskRows.isTask(row) || retried.contains(row.persistenceId())) {
      return true;
    }
    String task = event.persistenceId();
    if (event.sequenceNr() == 1 && !time.isBefore(from)) {
      open.add(task);
    }
    return TaskRows.ends(event) ? open.remove(task) : open.contains(task);
  }
}
