package io.mycelium.machine.backup;

import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.audit.proof.SealedCheck;
import io.mycelium.audit.proof.SealedFiles;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.machine.identity.FleetDirectory;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipFile;

/**
 * The sealed files of which a backup in one file has no intact copy.
 *
 * @param absent those that belong into the fleet directory
 * @param elsewhere the paths of those in the sealed folder
 */
public record SealedGaps(FleetDirectory fleet, List<Seal> absent, List<Path> elsewhere) {

  /** Compares the digests in a backup's index with the seals. */
  public static SealedGaps of(
      FleetDirectory fleet, Path backup, List<Seal> seals, SealedFiles files) throws IOException {
    Map<Path, String> held = new HashMap<>();
    try (ZipFile zip = new ZipFile(backup.toFile())) {
      for (BackupContents.Entry entry : BackupContents.of(zip).orElseThrow().entries()) {
        held.put(fleet.root().resolve(entry.name()), entry.sha256());
      }
    }
    List<Seal> absent = new ArrayList<>();
    List<Path> elsewhere = new ArrayList<>();
    for (Seal seal : seals) {
      Path place = fleet.archives().resolve(seal.name());
      if (!seal.digest().hex().equals(held.get(place))) {
        files
            .find(seal)
            .filter(file -> !file.equals(place))
            .ifPresentOrElse(elsewhere::add, () -> absent.add(seal));
      }
    }
    return new SealedGaps(fleet, absent, elsewhere);
  }

  /** Puts intact stored copies into {@code archive/}; true if a new backup would lack fewer. */
  public boolean putBack() throws IOException {
    boolean any = false;
    for (Seal seal : absent) {
      Path place = fleet.archives().resolve(seal.name());
      any |= SealedCheck.matches(place, seal) || putBack(seal, place);
    }
    return any;
  }

  private boolean putBack(Seal seal, Path place) throws IOException {
    for (Path stored : SharedCopy.storedPaths(fleet, seal.digest())) {
      if (SealedCheck.matches(stored, seal)) {
        DirectoryOwner.refuseForeignLinks(fleet.root(), List.of(fleet.archives(), stored));
        SharedFolder.createPrivate(fleet.archives());
        try {
          AtomicFile.replaceShared(place, draft -> link(draft, stored));
        } finally {
          DirectoryOwner.handOver(fleet.root(), fleet.archives());
        }
        return true;
      }
    }
    return false;
  }

  private static void link(Path draft, Path stored) throws IOException {
    try {
      Files.createLink(draft, stored);
    } catch (FileSystemException onAnotherDisk) {
      DurableFile.force(Files.copy(stored, draft));
    }
  }

  /** The gaps in words, with their remedies. */
  public List<String> omissions() {
    List<String> omissions = new ArrayList<>();
    if (!absent.isEmpty()) {
      omissions.add(
          "%d sealed files that are missing or damaged on this machine, such as %s: unless another member's backup has them, put them into %s and repeat the backup"
              .formatted(absent.size(), absent.getFirst().name(), fleet.archives()));
    }
    if (!elsewhere.isEmpty()) {
      omissions.add(
          "%d sealed files in journal.sealed-folder, such as %s: copy that folder"
              .formatted(elsewhere.size(), elsewhere.getFirst()));
    }
    return omissions;
  }
}
