package io.mycelium.machine.backup;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileDeletions;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.NodeFolders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/** Finds the stored files of the last backup that are gone although no node has deleted them. */
final class VanishedFiles {
  private final FleetDirectory fleet;
  private final LongStream.Builder present = LongStream.builder();

  VanishedFiles(FleetDirectory fleet) {
    this.fleet = fleet;
  }

  /** Notes a stored file that a node of this machine has. */
  void found(Digest digest) {
    present.add(SharedFolder.key(digest.hex()));
  }

  /** Visits the vanished files of a backup. Call it once, after all others were found. */
  void forEach(Path backup, SharedEntry.Visitor visitor) throws IOException {
    long[] keys = present.build().sorted().toArray();
    List<Path> folders =
        fleet.nodeNames().stream().map(node -> new NodeFolders(fleet.node(node)).files()).toList();
    SharedEntry.forEach(
        backup,
        entry -> {
          if (Arrays.binarySearch(keys, SharedFolder.key(entry.digest().hex())) >= 0) {
            return;
          }
          for (Path folder : folders) {
            if (fleet.root().resolve(entry.name()).startsWith(folder)
                && !new FileDeletions(folder).explains(entry.digest(), entry.modifiedMs())) {
              visitor.visit(entry);
            }
          }
        });
  }
}
