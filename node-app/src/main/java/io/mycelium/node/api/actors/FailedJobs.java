package io.mycelium.node.api.actors;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.node.problem.Finding;
import io.mycelium.node.problem.WorkProblems;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The jobs that have failed in the last day, without the runs of schedules. It follows the feed, so
 * it asks a job again only after an erasure or a sealing, and never lists all jobs. Not
 * thread-safe; calls block.
 */
final class FailedJobs {
  private static final int PAGE = 1_000;

  private final JournalReader journal;
  private final String prefix;
  private final Function<String, Optional<JobState>> states;
  private final Map<String, Instant> unasked = new HashMap<>();
  private final Map<String, Finding> failed = new HashMap<>();
  private long read = -1;
  private List<Long> removals = List.of();

  /** Follows the entities with this prefix of their ids; {@code states} asks one. */
  FailedJobs(JournalReader journal, String prefix, Function<String, Optional<JobState>> states) {
    this.journal = journal;
    this.prefix = prefix;
    this.states = states;
  }

  List<Finding> at(Instant now) {
    follow(now);
    if (!unasked.isEmpty() || !failed.isEmpty()) {
      askAgainAfterRemovals();
    }
    unasked.values().removeIf(ended -> !isRecent(ended, now));
    for (Map.Entry<String, Instant> job : Map.copyOf(unasked).entrySet()) {
      states
          .apply(job.getKey())
          .flatMap(state -> WorkProblems.ofEnded(job.getKey(), state, job.getValue()))
          .ifPresent(finding -> failed.put(job.getKey(), finding));
      unasked.remove(job.getKey());
    }
    failed.values().removeIf(finding -> !isRecent(finding.problem().since(), now));
    return List.copyOf(failed.values());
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

  /** A job that ended under a clock that was years ahead must not be listed for years. */
  private static boolean isRecent(Instant ended, Instant now) {
    return Duration.between(ended, now).abs().compareTo(WorkProblems.JOB_LISTED) < 0;
  }

  private void follow(Instant now) {
    long reached = journal.lastIndex();
    if (read < 0) {
      read = lastIndexBefore(now.minus(WorkProblems.JOB_LISTED), reached);
    }
    List<StoredRow> rows;
    do {
      rows = journal.eventsAfter(read, prefix, PAGE);
      rows.forEach(this::take);
    } while (rows.size() == PAGE);
    read = Math.max(read, reached);
  }

  private void take(StoredRow row) {
    String job = row.persistenceId().substring(prefix.length());
    if (ScheduleName.ofRun(job).isEmpty()) {
      Envelope event = row.envelope();
      failed.remove(job);
      unasked.remove(job);
      if (JobActor.EVENTS.decode(event.payload()) instanceof JobEvent.Ended) {
        unasked.put(job, event.time().wall());
      }
    }
    read = row.ordering();
  }

  /** Bisects the feed, whose times ascend except for the differences between clocks. */
  private long lastIndexBefore(Instant time, long end) {
    long low = 0;
    long high = end;
    while (low < high) {
      long middle = (low + high) / 2;
      if (journal.eventsAfter(middle, 1).stream()
          .anyMatch(row -> row.isSealed() && row.envelope().time().wall().isBefore(time))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
