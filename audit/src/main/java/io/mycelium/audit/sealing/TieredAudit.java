package io.mycelium.audit.sealing;

import io.mycelium.actors.task.TaskActor;
import io.mycelium.api.TaskId;
import io.mycelium.audit.proof.ArchivedJournal;
import io.mycelium.audit.proof.JournalProof;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.proof.SealedJournal;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.audit.replay.FleetAudit;
import io.mycelium.audit.replay.JournalAudit;
import io.mycelium.audit.retention.Retained;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import java.time.Instant;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Answers a query from the journal alone if it is about the time since the last seal, and otherwise
 * with the sealed files. Without one of those, it answers what the journal knows, and says so.
 *
 * @param recent replays the journal with its archives
 */
public record TieredAudit(JournalAudit recent, JournalProof log) implements FleetAudit {
  @Override
  public Map<String, Object> answer(AuditQuery query, LongConsumer progress) {
    SealLog.State seals = JournalProof.reading(log.seals()::current);
    if (seals.seals().isEmpty()) {
      return recent.answer(query, progress);
    }
    boolean isRecent = earliest(query).isAfter(seals.sealedTime());
    String omitted = "Events up to %s are sealed, and left out".formatted(seals.sealedTime());
    if (isRecent && JournalProof.reading(() -> needsNoFile(query, seals))) {
      try {
        String more = query instanceof AuditQuery.WhyTask ? "; --all includes them." : ".";
        return JournalAudit.withNote(recent.answer(query, progress), omitted + more);
      } catch (AuditException e) {
        requireReason(e, Outcome.Reason.NOT_FOUND);
        return whole(query, progress);
      }
    }
    try {
      return whole(query, progress);
    } catch (AuditException lacking) {
      requireReason(lacking, Outcome.Reason.CONFLICT);
      if (!isRecent) {
        throw lacking;
      }
      return without(query, progress, omitted, lacking);
    }
  }

  private static void requireReason(AuditException e, Outcome.Reason expected) {
    if (e.reason() != expected) {
      throw e;
    }
  }

  private Map<String, Object> without(
      AuditQuery query, LongConsumer progress, String omitted, AuditException lacking) {
    try {
      return JournalAudit.withNote(
          recent.answer(query, progress), omitted + ", because " + lacking.getMessage());
    } catch (AuditException e) {
      throw e.reason() == Outcome.Reason.NOT_FOUND ? lacking : e;
    }
  }

  private boolean needsNoFile(AuditQuery query, SealLog.State seals) {
    return switch (query) {
      case AuditQuery.At _, AuditQuery.Diff _, AuditQuery.Libraries _, AuditQuery.WhySetting _ ->
          true;
      case AuditQuery.WhyTask(TaskId task, _, boolean all) ->
          !all
              && log.store().events(entityOf(task), 1, 1, 1).stream()
                  .allMatch(first -> first.ordering() > seals.sealedIndex());
      default -> false;
    };
  }

  private static String entityOf(TaskId task) {
    return Retained.prefixOf(TaskActor.KEY) + task;
  }

  private static Instant earliest(AuditQuery query) {
    return switch (query) {
      case AuditQuery.Diff diff -> diff.from();
      case AuditQuery.WhatIf _ -> Instant.MIN;
      default -> query.time();
    };
  }

  private Map<String, Object> whole(AuditQuery query, LongConsumer progress) {
    try (SealedJournal sealed = log.withSealed(JournalProof.reading(() -> asOf(query)));
        ArchivedJournal all = new ArchivedJournal(sealed, log.archives())) {
      return recent.answer(query, progress, all);
    }
  }

  /** The causes of a task are not entities that got their ids after its last event. */
  private Instant asOf(AuditQuery query) {
    if (query instanceof AuditQuery.WhyTask asked) {
      try (SealedJournal sealed = log.withSealed(asked.time())) {
        return sealed
            .last(entityOf(asked.task()))
            .map(row -> row.envelope().time().wall())
            .filter(asked.time()::isAfter)
            .orElse(asked.time());
      }
    }
    return query.time();
  }
}
