package io.mycelium.node.problem;

import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.machine.backup.BackupHealth;
import io.mycelium.machine.backup.SavedFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.ProblemSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Finds the problems of a machine's backups. Each of its nodes reports the same. */
public final class BackupProblems {
  /** How long a backup may take. */
  static final Duration GRACE = Duration.ofHours(6);

  private static final String REPEAT =
      "correct that, and run 'mycelium backup-schedule run' on its machine";

  private BackupProblems() {}

  static List<Finding> of(BackupHealth backups) {
    String subject = "backups/" + backups.machine();
    List<Finding> found = new ArrayList<>();
    if (!backups.failure().isEmpty()) {
      found.add(Finding.of(ProblemCode.BACKUP_FAILING, subject, backups.failure(), REPEAT));
    } else if (backups.due()) {
      found.add(
          Finding.of(
                  ProblemCode.BACKUP_FAILING,
                  subject,
                  "a backup is due, and has not ended",
                  "see backup.log in its fleet directory; the folder may hang, or the warden may be dead, which 'mycelium up' replaces")
              .after(GRACE));
    }
    if (!backups.lacks().isEmpty()) {
      found.add(
          Finding.of(
              ProblemCode.BACKUP_INCOMPLETE,
              subject,
              "the last backup lacks " + backups.lacks(),
              REPEAT));
    }
    return found;
  }

  /** The problem of keys that no backup has, unless the fleet needs no backups. Blocks. */
  public static List<Problem> ofKeys(FleetDirectory fleet, ProblemSettings settings) {
    List<String> keys = settings.backupAge().isZero() ? List.of() : SavedFiles.unsavedKeys(fleet);
    if (keys.isEmpty()) {
      return List.of();
    }
    return List.of(
        Finding.of(
                ProblemCode.BACKUP_INCOMPLETE,
                "keys/" + fleet.nodeNames().getFirst(),
                "no backup has the new keys in " + String.join(", ", keys),
                "run 'mycelium backup FILE' on its machine; a backup schedule there takes one by itself")
            .problem());
  }
}
