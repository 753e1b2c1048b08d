package io.mycelium.cli.fleet;

import io.mycelium.actors.schedule.CronLine;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.backup.BackupFolder;
import io.mycelium.machine.backup.BackupHealth;
import io.mycelium.machine.backup.BackupPlan;
import io.mycelium.machine.backup.BackupSchedule;
import io.mycelium.machine.backup.Disks;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.WardenState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The backups that a machine takes by itself. */
@Command(
    name = "backup-schedule",
    description =
        "Takes backups of this machine into a folder on a schedule, and keeps the newest ones.")
public final class BackupScheduleCommand extends CommandGroup {
  private static final Duration MAX_WAIT = Duration.ofMinutes(2);

  public BackupScheduleCommand() {
    super("set, show, run or remove");
  }

  /** When backups are taken, and what stays. A forgotten option must not delete backups. */
  static final class Rule {

    private static final BackupPlan FIRST = new BackupPlan("", "", "@daily", "UTC", 7, true);

    @Option(
        names = "--cron",
        paramLabel = "LINE",
        description = "The times, like '30 2 * * *' or @hourly (for a new schedule: @daily).")
    private @Nullable String cron;

    @Option(
        names = "--time-zone",
        paramLabel = "ZONE",
        description = "The zone of the cron line, like Europe/Berlin (for a new schedule: UTC).")
    private @Nullable String timeZone;

    @Option(
        names = "--keep",
        paramLabel = "N",
        description = "How many backups to keep (for a new schedule: 7).")
    private @Nullable Integer keep;

    @Option(
        names = "--files",
        negatable = true,
        description =
            "Includes the inputs, outputs and logs of tasks that this machine stores (for a new schedule: yes).")
    private @Nullable Boolean files;

    @Option(
        names = "--take-over",
        description =
            "After a restore: takes over the backups of the lost directory; the oldest are deleted as new ones are taken.")
    private boolean takeOver;

    BackupPlan plan(FleetDirectory fleet, Path folder) {
      BackupPlan before = BackupPlan.read(fleet.root()).orElse(FIRST);
      String line = Objects.requireNonNullElse(cron, before.cron());
      // A line may name its own zone.
      String zone = line.contains("TZ") ? FIRST.timeZone() : before.timeZone();
      return BackupPlan.of(
          fleet,
          folder.toAbsolutePath().normalize(),
          CronLine.parse(line, Objects.requireNonNullElse(timeZone, zone)),
          Objects.requireNonNullElse(keep, before.keep()),
          Objects.requireNonNullElse(files, before.files()));
    }
  }

  @Command(
      name = "set",
      description = "Sets the schedule, and takes a backup now. Omitted options keep their values.")
  int set(
      @Mixin FleetCommand verb,
      @Parameters(
              paramLabel = "FOLDER",
              description =
                  "An existing folder, best on another disk. Its backups hold all keys of the fleet.")
          Path folder,
      @Mixin Rule rule) {
    FleetDirectory fleet = DirectoryAccess.open(verb.fleet.data());
    BackupPlan plan = verb.checked(() -> rule.plan(fleet, folder));
    requireWardenCanWrite(fleet, Path.of(plan.folder()));
    try (BackupSchedule schedule = open(verb, fleet)) {
      schedule.set(plan, rule.takeOver);
      verb.note(
          "the schedule is set, and keeps %d backups; the next after this one is due at %s"
              .formatted(plan.keep(), plan.after(InstantSource.system().instant())));
      warnings(fleet, plan.place()).forEach(text -> verb.note("warning: " + text));
      return new BackupRun(verb, fleet).take(schedule);
    }
  }

  private static void requireWardenCanWrite(FleetDirectory fleet, Path folder) {
    if (WardenState.read(fleet.root()).filter(warden -> warden.isKeptFrom(folder)).isPresent()) {
      throw new WardenException(
          "the warden takes the scheduled backups, but can't write to %s. Under systemd, choose a folder outside of /home and /tmp, add 'ReadWritePaths=%s' below '[Service]' with 'systemctl edit mycelium', run 'systemctl restart mycelium', which ends its programs, and repeat this command"
              .formatted(folder, folder));
    }
  }

  /** A new key starts a backup at any time, which must not fail the next command of a script. */
  private static BackupSchedule open(FleetCommand verb, FleetDirectory fleet) {
    if (BackupSchedule.isRunning(fleet.root())) {
      verb.note(
          "backup: waiting up to %d minutes for the running backup"
              .formatted(MAX_WAIT.toMinutes()));
      Deadline deadline = Deadline.after(MAX_WAIT);
      while (BackupSchedule.isRunning(fleet.root()) && !deadline.isOver()) {
        Polling.pause(Duration.ofMillis(200));
      }
    }
    return BackupSchedule.open(fleet);
  }

  private static List<String> warnings(FleetDirectory fleet, Path place) {
    List<String> warnings = new ArrayList<>();
    try {
      if (Disks.SYSTEM.overlap(place, fleet.root())) {
        warnings.add(
            "%s is on the disk of the fleet directory; mount another one there, or copy the folder elsewhere"
                .formatted(place));
      }
      if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(place)).endsWith("------")) {
        warnings.add(
            "other users may open %s, which holds all keys; restrict it, or its mount"
                .formatted(place));
      }
    } catch (IOException e) {
      warnings.add("%s can't be inspected: %s".formatted(place, OperatorWords.reason(e)));
    }
    return warnings;
  }

  @Command(name = "show", description = "Shows the schedule, its last outcome and its backups.")
  int show(@Mixin FleetCommand verb) {
    FleetDirectory fleet = DirectoryAccess.open(verb.fleet.data());
    BackupPlan plan = BackupSchedule.planOf(fleet.root());
    Instant now = InstantSource.system().instant();
    BackupHealth health = BackupHealth.of(fleet, now).orElseThrow();
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("cron", plan.cron());
    facts.put("time-zone", plan.timeZone());
    facts.put("keep", plan.keep());
    facts.put("files", plan.files());
    facts.put("due", health.due());
    facts.put("next", plan.after(now).toString());
    facts.put("failure", health.failure());
    facts.put("lacks", health.lacks());
    facts.put(
        "backups",
        new BackupFolder(plan.place(), fleet.fleet())
            .backups().stream().map(file -> String.valueOf(file.getFileName())).toList());
    return verb.show(new Resource(plan.place().toString(), facts));
  }

  @Command(name = "run", description = "Takes a backup now, as the schedule does.")
  int run(@Mixin FleetCommand verb) {
    FleetDirectory fleet = DirectoryAccess.open(verb.fleet.data());
    try (BackupSchedule schedule = open(verb, fleet)) {
      return new BackupRun(verb, fleet).take(schedule);
    }
  }

  @Command(name = "remove", description = "Ends the schedule. Its backups stay.")
  int remove(@Mixin FleetCommand verb) {
    FleetDirectory fleet = DirectoryAccess.open(verb.fleet.data());
    try (BackupSchedule schedule = open(verb, fleet)) {
      schedule.remove();
    } catch (IOException e) {
      throw new WardenException("the schedule can't be removed: " + e, e);
    }
    return verb.done(
        new Resource(fleet.root().toString(), Map.of("scheduled", false)),
        "this machine takes no more backups by itself; those that it has taken stay");
  }
}
