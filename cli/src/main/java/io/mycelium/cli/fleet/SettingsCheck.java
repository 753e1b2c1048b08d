package io.mycelium.cli.fleet;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.actors.task.LostAfter;
import io.mycelium.actors.task.QueueLimits;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.settings.MemberSettings;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.machine.settings.OidcSettings;
import io.mycelium.machine.settings.OperatorFile;
import io.mycelium.machine.settings.SavedViewSettings;
import io.mycelium.machine.settings.TlsListener;
import io.mycelium.persistence.JournalSettings;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Reads the settings as the next start of each node would. */
final class SettingsCheck {
  private SettingsCheck() {}

  /** The first wrong name or value in the settings of a fleet directory. */
  static Optional<String> problem(Path root) {
    try {
      Config common = common(root);
      List<Config> nodes = ofNodes(root);
      for (Config config : nodes.isEmpty() ? List.of(common) : nodes) {
        var _ = NodeSettings.from(config);
        var _ = MemorySettings.from(config);
        var _ = ComponentSettings.from(config);
        var _ = QueueLimits.from(config);
        var _ = OidcSettings.from(config, root);
        var _ = SavedViewSettings.from(config);
        var _ = LostAfter.from(config);
        var _ = TlsListener.from(config, SSLContext.getDefault());
      }
      nodes.forEach(config -> JournalSettings.from(config.getConfig("mycelium.journal")));
      JournalSetup.current(root).ifPresent(last -> JournalSetup.settings(root, last.toString()));
      return Optional.empty();
    } catch (ConfigException
        | IllegalArgumentException
        | IllegalStateException
        | WardenException
        | NoSuchAlgorithmException e) {
      return Optional.of(Durations.inMessage(OperatorWords.of(e)));
    }
  }

  /** The longest start limit of a directory's nodes; empty if their settings are wrong. */
  static Optional<Duration> longestStartLimit(Path root) {
    if (problem(root).isPresent()) {
      return Optional.empty();
    }
    List<Config> nodes = ofNodes(root);
    return (nodes.isEmpty() ? List.of(common(root)) : nodes)
        .stream().map(config -> NodeSettings.from(config).startLimit()).max(Duration::compareTo);
  }

  private static Config common(Path root) {
    return OperatorFile.read(root.resolve(FleetDirectory.OPERATOR_FILE));
  }

  private static List<Config> ofNodes(Path root) {
    return FleetDirectory.open(root).stream()
        .flatMap(fleet -> fleet.nodeIds().keySet().stream().map(name -> ofNode(fleet, name)))
        .toList();
  }

  /** The settings of one node. */
  static Config ofNode(FleetDirectory fleet, String name) {
    return new MemberSettings(
            name,
            fleet.identity(name),
            NodeAddress.of(fleet, name),
            FleetStore.connectionFile(fleet),
            fleet.root().resolve(FleetDirectory.OPERATOR_FILE))
        .config();
  }
}
