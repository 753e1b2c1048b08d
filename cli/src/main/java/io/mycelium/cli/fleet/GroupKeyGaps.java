package io.mycelium.cli.fleet;

import io.mycelium.audit.replay.BundleSboms;
import io.mycelium.distribution.bundle.ConfidentialFiles;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.NodeFolders;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the encrypted releases that no node of a restored directory can read. */
final class GroupKeyGaps {
  private GroupKeyGaps() {}

  /** None of the gaps fails a check, because the machine may be in none of the groups. */
  static List<RestoreGaps.Gap> of(FleetDirectory fleet, List<Manifest> encrypted) {
    Set<KeyId> held = new HashSet<>();
    List<RestoreGaps.Gap> gaps = new ArrayList<>();
    for (String node : fleet.nodeNames()) {
      try {
        KeyFiles.readGroups(new NodeFolders(fleet.node(node)).groups())
            .forEach(key -> held.add(key.publicKey().id()));
      } catch (IOException e) {
        gaps.add(
            new RestoreGaps.Gap(
                "readable group keys of %s (%s): install them again"
                    .formatted(node, e.getMessage()),
                false));
      }
    }
    BundleSboms source = BundleSboms.inFolder(fleet.source());
    for (Manifest bundle : encrypted) {
      source
          .file(bundle, ConfidentialFiles.KEYS)
          .map(ConfidentialFiles::groups)
          .filter(groups -> groups.stream().noneMatch(held::contains))
          .map(
              groups ->
                  "a key of the groups %s, for which %s@%s is encrypted: if this machine should run it, install one in nodes/NAME/groups/"
                      .formatted(groups, bundle.component(), bundle.version()))
          .ifPresent(text -> gaps.add(new RestoreGaps.Gap(text, false)));
    }
    return gaps;
  }
}
