package io.mycelium.machine.backup;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import java.time.Instant;
import java.util.Optional;

/**
 * How a machine's scheduled backups fare.
 *
 * @param machine the name of its first node
 * @param due whether a backup is due, by its time or for a new key, or under way
 * @param failure why it takes none; empty if it does
 * @param lacks what the last one lacks besides the files of components
 */
public record BackupHealth(String machine, boolean due, String failure, String lacks)
    implements ApiRecord {
  /** Reads the fleet directory, never the backups' folder, which may hang. Empty without a plan. */
  public static Optional<BackupHealth> of(FleetDirectory fleet, Instant now) {
    String machine = fleet.nodeNames().stream().findFirst().orElse("");
    try {
      return BackupPlan.read(fleet.root())
          .map(
              plan ->
                  BackupRuns.read(fleet.root())
                      .map(
                          runs ->
                              new BackupHealth(
                                  machine,
                                  runs.isDue(plan, now) || !SavedFiles.unsavedKeys(fleet).isEmpty(),
                                  runs.failure(),
                                  runs.lacks()))
                      .orElseGet(() -> new BackupHealth(machine, false, paused(plan), "")));
    } catch (WardenException | IllegalArgumentException e) {
      return Optional.of(new BackupHealth(machine, false, OperatorWords.of(e), ""));
    }
  }

  static String paused(BackupPlan plan) {
    return "the backup schedule is paused, because this directory was restored, copied or moved; unless you are rehearsing a restore, resume it with '%s --take-over'"
        .formatted(plan.command());
  }
}
