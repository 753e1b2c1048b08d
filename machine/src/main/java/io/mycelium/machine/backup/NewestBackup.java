package io.mycelium.machine.backup;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FinishedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the backup to restore from a folder and its direct subfolders, which other machines may
 * use too. It refuses where a choice could lose data unnoticed, and never falls back to an older
 * backup.
 */
public final class NewestBackup {
  private NewestBackup() {}

  /** A backup, whose machine is known by the name of its first node. */
  private record Found(Path file, String fleet, String machine, Instant time, boolean incomplete) {
    String line() {
      return "\n  %s (%s of fleet %s, %s)".formatted(file, machine, fleet, time);
    }
  }

  /** The newest backup; refuses a folder that has those of several machines. */
  public static Path ofOneMachine(Path folder) {
    List<Found> all = newestFirst(folder);
    Map<List<String>, Found> newest = new LinkedHashMap<>();
    all.forEach(each -> newest.putIfAbsent(List.of(each.fleet(), each.machine()), each));
    if (newest.size() > 1) {
      throw new WardenException(
          "%s has the backups of %d machines; name the subfolder or the file of the one to restore. Their newest are:%s"
              .formatted(
                  folder,
                  newest.size(),
                  newest.values().stream().map(Found::line).collect(Collectors.joining())));
    }
    Found found = first(all, folder, "backup");
    if (found.incomplete()) {
      throw new WardenException(
          "the newest backup, %s, lacks files that an older one may have; compare them with 'mycelium restore --check FILE', and name the file to restore"
              .formatted(found.file()));
    }
    return found.file();
  }

  /** The backup with the newest journal of a fleet, whichever machine has taken it. */
  public static Path ofFleet(Path folder, String fleet) {
    return first(
            newestFirst(folder).stream().filter(each -> each.fleet().equals(fleet)).toList(),
            folder,
            "backup of fleet " + fleet)
        .file();
  }

  private static Found first(List<Found> backups, Path folder, String wanted) {
    if (backups.isEmpty()) {
      throw new WardenException(
          "neither %s nor its subfolders have a %s that is named *.backup; name the file, or the folder of the backup schedule"
              .formatted(folder, wanted));
    }
    Path newest = backups.getFirst().file();
    if (newest.equals(new BackupFolder(newest.resolveSibling(""), "").unverified())) {
      throw new WardenException(
          "the newest backup, %s, has failed its trial restore; name it, or an older file that lacks the later events"
              .formatted(newest));
    }
    return backups.getFirst();
  }

  private static List<Found> newestFirst(Path folder) {
    return Stream.concat(Stream.of(folder), ComponentArchives.list(folder).stream())
        .filter(each -> Files.isDirectory(each) && !each.endsWith(FinishedFiles.LOST_AND_FOUND))
        .flatMap(each -> new BackupFolder(each, "").candidates().stream())
        .map(NewestBackup::read)
        .sorted(Comparator.comparing(Found::time).reversed())
        .toList();
  }

  private static Found read(Path file) {
    try {
      BackupContents contents = FleetRestore.contents(file);
      return new Found(
          file,
          contents.fleet(),
          contents.firstNode(),
          Instant.parse(contents.createdAt()),
          BackupFolder.isMarkedIncomplete(file));
    } catch (IOException | WardenException | DateTimeParseException e) {
      throw new WardenException(
          "%s may be the newest backup, but can't be read (%s); name the file to restore"
              .formatted(file, e.getMessage()),
          e);
    }
  }
}
