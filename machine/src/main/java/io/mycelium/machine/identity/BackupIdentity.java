package io.mycelium.machine.identity;

import io.mycelium.cluster.IdentityFiles;
import io.mycelium.distribution.trust.KeyFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists the keys, certificates and settings of a fleet directory that a backup contains. */
final class BackupIdentity {
  /** The keys that {@code publish} and {@code dev} make at their first use. */
  private static final List<String> COMMAND_KEYS =
      List.of("publishing.key", "publishing.pub", "development.key", "development.pub");

  /** How the files and folders with a node's keys for secrets begin. */
  private static final String SECRETS = "secrets";

  private BackupIdentity() {}

  static List<Path> filesOf(FleetDirectory fleet) {
    Path root = fleet.root();
    List<Path> files = new ArrayList<>();
    for (String name : FleetFounding.IDENTITY_FILES) {
      files.add(root.resolve(name));
    }
    IdentityFiles.AUTHORITY_FILES.forEach(name -> files.add(fleet.authority().resolve(name)));
    files.addAll(FinishedFiles.below(fleet.authority()));
    for (String node : fleet.nodeNames()) {
      IdentityFiles.NODE_FILES.forEach(name -> files.add(fleet.node(node).resolve(name)));
      files.add(fleet.node(node).resolve(FleetDirectory.NODE_ROOT));
      FleetDirectory.filesIn(fleet.node(node)).stream()
          .filter(file -> String.valueOf(file.getFileName()).startsWith(SECRETS))
          .filter(FinishedFiles::isFinished)
          .forEach(file -> files.addAll(FinishedFiles.below(file)));
      FleetDirectory.filesIn(fleet.node(node).resolve(FleetDirectory.GROUPS)).stream()
          .filter(KeyFiles::isNamedKey)
          .forEach(files::add);
    }
    COMMAND_KEYS.stream().map(root::resolve).filter(Files::exists).forEach(files::add);
    files.addAll(FleetDirectory.filesIn(fleet.revoked()));
    files.addAll(FleetDirectory.filesIn(root.resolve(FleetDirectory.FLEET_FILES)));
    Stream.of(
            root.resolve(FleetDirectory.OPERATOR_FILE),
            root.resolve(Machine.FILE),
            root.resolve(FleetDirectory.FLEET_SETTINGS))
        .filter(Files::exists)
        .forEach(files::add);
    if (Machine.of(root).isPresent() && Files.notExists(root.resolve("client.json"))) {
      files.remove(root.resolve("client.json"));
    }
    files.removeAll(fleet.keysElsewhere());
    return files.stream().distinct().toList();
  }
}
