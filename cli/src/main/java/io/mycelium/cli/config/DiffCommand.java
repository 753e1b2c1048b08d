package io.mycelium.cli.config;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.base.Warnings;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.client.ConfigClient;
import io.mycelium.fleet.routes.FleetFileApi.FleetChangeFacts;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares a file with the fleet. */
@Command(
    name = "diff",
    description = "Checks a fleet file, and shows the changes that apply would make.")
public final class DiffCommand extends FleetCommand {

  @Mixin private final FleetFileOptions files = new FleetFileOptions();

  @Option(names = "--exit-code", description = "Exits with 1 if there are changes.")
  private boolean exitCode;

  @Override
  public Integer call() {
    FleetDocument document = files.read();
    Warnings.print(document.warnings(), err());
    List<FleetChangeFacts> changes = files.checked(document, new ConfigClient(fleet.client()));
    print(FleetFileOptions.shown(output, changes, "changes to make: "));
    return exitCode && FleetFileOptions.count(changes) > 0 ? ExitCodes.FAILED : ExitCodes.DONE;
  }
}
