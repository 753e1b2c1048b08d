package io.mycelium.node.api.problem;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobState;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.node.problem.Finding;
import io.mycelium.node.problem.WorkProblems;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The failed jobs that the operator has not accepted, without the runs of schedules. It lists all
 * jobs once and then follows the feed, so it asks a job again only after an erasure or a sealing.
 * Not thread-safe; calls block.
 */
final class FailedJobs {
  private static final int PAGE = 1_000;
  private static final int MAX_READ_EVENTS = 50;

  private final JournalReader journal;
  private final String prefix;
  private final Supplier<List<String>> names;
  private final Function<String, Optional<JobState>> states;
  private final Map<String, Instant> unasked = new HashMap<>();
  private final Map<String, Finding> failed = new HashMap<>();
  private long read = -1;
  private List<Long> removals = List.of();

  /** Follows the entities with this prefix of their ids; {@code states} asks one. */
  FailedJobs(
      JournalReader journal,
      String prefix,
      Supplier<List<String>> names,
      Function<String, Optional<JobState>> states) {
    this.journal = journal;
    this.prefix = prefix;
    this.names = names;
    this.states = states;
  }

  /** The jobs that have failed after a time. */
  List<Finding> after(Instant accepted) {
    follow();
    if (!unasked.isEmpty() || !failed.isEmpty()) {
      askAgainAfterRemovals();
    }

    for (Map.Entry<String, Instant> job : Map.copyOf(unasked).entrySet()) {
      if (!job.getValue().isAfter(accepted)) {
        continue;
      }
      Optional.of(job.getKey())
          .filter(this::mayHaveFailed)
          .flatMap(states)
          .flatMap(state -> WorkProblems.ofEnded(job.getKey(), state, job.getValue()))
          .ifPresent(finding -> failed.put(job.getKey(), finding));
      unasked.remove(job.getKey());
    }
    return failed.values().stream()
        .filter(each -> each.problem().since().isAfter(accepted))
        .toList();
  }

  /** Erasing or sealing a job adds no event to it, and either ends with one in its own log. */
  private void askAgainAfterRemovals() {
    List<Long> latest =
        Stream.of(Erasure.ENTITY, SealLog.ID)
            .map(log -> journal.last(log).map(StoredRow::sequenceNr).orElse(0L))
            .toList();
    if (!latest.equals(removals)) {
      failed.forEach((job, finding) -> unasked.put(job, finding.problem().since()));
      failed.clear();
      removals = latest;
    }
  }

  /** Spares most jobs that have succeeded the recovery of their entity. */
  private boolean mayHaveFailed(String job) {
    List<Envelope> events = journal.envelopes(prefix + job, 1, Long.MAX_VALUE, MAX_READ_EVENTS);
    return events.size() == MAX_READ_EVENTS
        || events.stream()
            .anyMatch(
                event ->
                    JobActor.EVENTS.decode(event.payload()) instanceof JobEvent.ItemsEnded ended
                        && !ended.failed().isEmpty());
  }

  private void follow() {
    long reached = journal.lastIndex();
    if (read < 0) {
      names.get().stream()
          .filter(job -> TaskOrigin.ScheduledRun.ofJob(job).isEmpty())
          .forEach(job -> journal.last(prefix + job).ifPresent(this::take));
      read = reached;
    }
    List<StoredRow> rows;
    do {
      rows = journal.eventsAfter(read, prefix, PAGE);
      for (StoredRow row : rows) {
        take(row);
        read = row.ordering();
      }
    } while (rows.size() == PAGE);
    read = Math.max(read, reached);
  }

  private void take(StoredRow row) {
    String job = row.persistenceId().substring(prefix.length());
    if (TaskOrigin.ScheduledRun.ofJob(job).isEmpty()) {
      Envelope event = row.envelope();
      failed.remove(job);
      unasked.remove(job);
      if (JobActor.EVENTS.decode(event.payload()) instanceof JobEvent.Ended) {
        unasked.put(job, event.time().wall());
      }
    }
  }
}
