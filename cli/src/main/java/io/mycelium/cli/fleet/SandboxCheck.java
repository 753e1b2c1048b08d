package io.mycelium.cli.fleet;

import com.typesafe.config.Config;
import io.mycelium.cli.client.SandboxNotes;
import io.mycelium.distribution.store.StatementStore;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.machine.settings.OperatorFile;
import io.mycelium.runtime.exec.Sandbox;
import java.nio.file.Path;
import java.util.Optional;

/** Tries the sandbox as the next start of a node would. */
final class SandboxCheck {
  private static final String KEY = "mycelium.programs.sandbox";

  private SandboxCheck() {}

  /** The {@link Sandbox#remedy} for the machine's settings; empty if those are wrong. */
  static Optional<String> ofMachine(Path root) {
    return SettingsCheck.problem(root).isPresent()
        ? Optional.empty()
        : Optional.of(remedy(OperatorFile.read(root.resolve(FleetDirectory.OPERATOR_FILE)), root));
  }

  /**
   * The refusal of a restart after which a node would no longer take the fleet's programs, although
   * its operator has not chosen that.
   */
  static Optional<String> restartRefusal(FleetDirectory fleet) {
    for (String node : fleet.nodeIds().keySet()) {
      Config next = SettingsCheck.ofNode(fleet, node);
      boolean takesPrograms =
          SandboxNotes.remedy(fleet, node).filter(now -> !Sandbox.refusesPrograms(now)).isPresent();
      String remedy = takesPrograms && isDefault(next) ? remedy(next, fleet.root()) : "";
      if (Sandbox.refusesPrograms(remedy)
          && StatementStore.open(new NodeFolders(fleet.node(node)).releases()).hasProgram()) {
        return Optional.of(
            "%s would stop taking programs: %s. If this machine needs no programs, write '%s = required' there"
                .formatted(node, remedy, KEY));
      }
    }
    return Optional.empty();
  }

  /** Whether neither a file nor a variable sets the mode of the sandbox. */
  static boolean isDefault(Config config) {
    return "reference.conf".equals(config.getValue(KEY).origin().resource());
  }

  private static String remedy(Config config, Path root) {
    return new Sandbox(
            NodeSettings.from(config).programs(),
            root.toAbsolutePath(),
            System.getenv().getOrDefault("PATH", ""))
        .remedy();
  }
}
