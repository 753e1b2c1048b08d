package io.mycelium.node.problem;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Problem;
import io.mycelium.machine.backup.BackupHealth;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The facts that only a member itself knows.
 *
 * @param time the member's wall clock
 * @param lastBackup the time of its machine's last backup
 * @param unsaved its components that this backup has failed to save
 * @param backups its machine's scheduled backups, if that has a schedule
 * @param releasesWait whether it does not use the newest statements of the release log
 * @param alarm whether the event log does not extend what it has signed
 * @param singleCopies the files of tasks that it has, and that no second node takes
 * @param problems the problems of sealing, of promoting workers and of damaged files
 * @param tasks the progress of the tasks that it hosts
 */
public record MemberFacts(
    Instant time,
    @Nullable Instant lastBackup,
    List<String> unsaved,
    @Nullable BackupHealth backups,
    Instant certificateEnd,
    boolean releasesWait,
    boolean alarm,
    long singleCopies,
    Queue queue,
    List<Problem> problems,
    TaskProblems.Report tasks)
    implements ApiRecord {
  /** The tasks that wait in a member's queue, and their input, each with its cap. */
  public record Queue(long tasks, long maxTasks, long inputBytes, long maxInputBytes)
      implements ApiRecord {}
}
