package io.mycelium.fleet.api;

import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The kinds of {@link Problem}, the most urgent first. */
public enum ProblemCode {
  /** Some facts can't be read, so the list lacks the problems that follow from them. */
  LIST_INCOMPLETE,
  /** A member can't read or write the journal. */
  JOURNAL_DOWN,
  /** The event log does not extend what a member has signed. */
  AUDIT_ALARM,
  /** Schedules, webhooks, workers and tokens wait after a restore. */
  RESTORE_HELD,
  /** A node stays out of the cluster, because it reaches some members but not another. */
  LINK_DOWN,
  /** A node is lost or unreachable. */
  NODE_DOWN,
  /** A node runs, but takes no tasks. */
  NODE_NOT_READY,
  /** The fleet lacks a sclerotium, and a member or a promotable worker can't become one. */
  PROMOTION_FAILED,
  /** A service lacks healthy replicas. */
  SERVICE_FAILING,
  /** An update or a restart of a service has failed or is held up, and the old replicas go on. */
  UPDATE_FAILED,
  /** A service has a host name that another has too. */
  HOST_NAME_SHARED,
  /** A resident does not run on all of its nodes. */
  RESIDENT_FAILING,
  /** The last run of a schedule failed, or its open run is held up. */
  SCHEDULE_FAILING,
  /** A job has failed, or can't go on. */
  JOB_FAILED,
  /** A single task or a step is held up, or keeps failing. */
  TASK_STUCK,
  /** Blocks of a volume or a snapshot are damaged, or were repaired. */
  VOLUME_DAMAGED,
  /** A node's disk is nearly full. */
  DISK_LOW,
  /** A bundle or a volume has fewer copies than it should. */
  COPIES_MISSING,
  /** A node's clock differs from those of the others. */
  CLOCK_WRONG,
  /** A node can't confine programs. */
  SANDBOX_MISSING,
  /** A program has a conda environment whose installation may have failed unnoticed. */
  ENVIRONMENT_UNCHECKED,
  /** The nodes do not use the newest statements of the release log. */
  RELEASE_LOG_WAITS,
  /** Old events can't be sealed, or can't leave the journal. */
  SEALING_FAILING,
  /** A sealed file is missing or damaged. */
  SEALED_FILE_LOST,
  /** The journal's database may lose acknowledged events, or its identity is not checked. */
  JOURNAL_UNSAFE,
  /** The scheduled backups of a machine fail, hang or are paused. */
  BACKUP_FAILING,
  /** The last backup is old, or there is none. */
  BACKUP_OLD,
  /** The last backup of a machine lacks files that it should have, or a resident's state. */
  BACKUP_INCOMPLETE,
  /** The replacement of a key has not ended. */
  REPLACEMENT_UNFINISHED,
  /** Something expires within 30 days, or has expired. */
  EXPIRES,
  /** More than 80 % of a cap is used. */
  CAP_NEAR,
  /** A webhook does not take its messages. */
  NOTIFY_FAILING;

  /** The code as problems carry it. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The kind with this code. */
  public static Optional<ProblemCode> named(String code) {
    return Stream.of(values()).filter(each -> each.text().equals(code)).findFirst();
  }

  /** A problem of this kind that concerns no component. */
  public Problem of(String subject, Instant since, String says, String remedy) {
    return new Problem(text(), subject, since, says, remedy, null);
  }
}
