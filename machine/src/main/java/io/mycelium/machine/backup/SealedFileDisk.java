package io.mycelium.machine.backup;

import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.JournalSetup;
import java.nio.file.Path;
import java.util.Optional;

/** Compares the disk of a machine's sealed files with those of its journal and its backups. */
public final class SealedFileDisk {
  private SealedFileDisk() {}

  /** Whether the journal could outlive the disk of a folder. */
  public static boolean isOutlivedByJournal(FleetDirectory fleet, Path folder) {
    return JournalSetup.current(fleet.root()).isPresent()
        || !Disks.SYSTEM.areSame(fleet.journal(), folder);
  }

  /** A warning if a backup counts as a second copy, although it would be lost with the first. */
  public static Optional<String> warning(FleetDirectory fleet, Path backup) {
    return Disks.SYSTEM.overlap(fleet.root(), backup) && isOutlivedByJournal(fleet, fleet.root())
        ? Optional.of(
            "the backup is on the disk of the fleet directory. With journal.retention, sealed events leave the journal once a backup has them, and can then be lost with this disk: copy each backup to another one")
        : Optional.empty();
  }
}
