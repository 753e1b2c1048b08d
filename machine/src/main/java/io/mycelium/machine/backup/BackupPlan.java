package io.mycelium.machine.backup;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mycelium.actors.schedule.CronLine;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.PrivateFiles;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Where and when a machine takes its backups. It is a file in the fleet directory and no setting,
 * so that neither the API nor another machine can send the keys elsewhere.
 *
 * @param folder the operator's folder
 * @param name the folder below it that belongs to this machine of this fleet
 * @param keep how many backups stay
 * @param files whether they include the stored files
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record BackupPlan(
    String folder, String name, String cron, String timeZone, int keep, boolean files) {
  static final String FILE = "backup-schedule.json";

  /** Refuses to keep no backup. */
  public BackupPlan {
    if (keep < 1) {
      throw new IllegalArgumentException("--keep is %d; give 1 or more".formatted(keep));
    }
  }

  /** The plan for a machine. */
  public static BackupPlan of(
      FleetDirectory fleet, Path folder, CronLine line, int keep, boolean files) {
    String node =
        fleet.nodeNames().stream()
            .findFirst()
            .orElseThrow(() -> new WardenException("the fleet has no node yet; run 'mycelium up'"));
    String name = fleet.fleet() + "-" + node;
    return new BackupPlan(folder.toString(), name, line.text(), line.timeZone(), keep, files);
  }

  /** The plan of a fleet directory, if it has one. */
  public static Optional<BackupPlan> read(Path root) {
    return PrivateFiles.read(root.resolve(FILE), BackupPlan.class);
  }

  /** The folder that holds the backups. */
  public Path place() {
    return Path.of(folder, name);
  }

  /** The first due time after an instant. */
  public Instant after(Instant time) {
    return new CronLine(cron, timeZone).times().after(time);
  }

  /** The command that sets this plan again. */
  public String command() {
    return "mycelium backup-schedule set \"%s\"".formatted(folder);
  }
}
