package io.mycelium.node.api.job;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.persistence.JournalReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The names of all jobs by time. A list that is polled reads only the events since the last. */
final class JobIndex {
  /** After more events than this, the names are read instead of the feed. */
  private static final int MAX_FOLLOWED = 1_000;

  private final EntityNames names;
  private final Map<String, Long> timesMs = new HashMap<>();
  private final List<String> ordered = new ArrayList<>();
  private long read;

  JobIndex(EntityNames names) {
    this.names = names;
  }

  /** The names, oldest first. Blocks. */
  synchronized List<String> oldestFirst() {
    JournalReader journal = names.journal();
    long reached = journal.lastIndex();
    // Jobs are removed before each such event.
    if (journal.last(SealLog.ID).filter(row -> row.ordering() > read).isPresent()) {
      timesMs.clear();
      ordered.clear();
      read = 0;
    }
    if (read == 0 || reached == 0 || reached - read > MAX_FOLLOWED) {
      names.all().forEach(this::add);
    } else {
      journal
          .eventsAfter(read, names.prefix(), MAX_FOLLOWED)
          .forEach(row -> add(row.persistenceId().substring(names.prefix().length())));
    }
    read = reached;
    ordered.sort(
        Comparator.<String>comparingLong(name -> timesMs.getOrDefault(name, 0L))
            .thenComparing(Comparator.naturalOrder()));
    return List.copyOf(ordered);
  }

  /** Most jobs are runs of schedules, whose time needs no read. */
  private void add(String name) {
    if (!timesMs.containsKey(name)) {
      TaskOrigin.ScheduledRun.ofJob(name)
          .flatMap(TaskOrigin.ScheduledRun::due)
          .map(Instant::toEpochMilli)
          .or(() -> names.first(name).map(event -> event.time().wallMs()))
          .ifPresent(
              timeMs -> {
                timesMs.put(name, timeMs);
                ordered.add(name);
              });
    }
  }
}
