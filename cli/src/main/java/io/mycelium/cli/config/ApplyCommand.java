package io.mycelium.cli.config;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.base.Warnings;
import io.mycelium.fleet.client.ConfigClient;
import io.mycelium.fleet.routes.FleetFileApi.FleetChangeFacts;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Applies a fleet file. */
@Command(
    name = "apply",
    description =
        "Sets services, residents, schedules, update policies, webhooks and live settings from a file.")
public final class ApplyCommand extends FleetCommand {

  @Mixin private final FleetFileOptions files = new FleetFileOptions();

  @Override
  public Integer call() {
    FleetDocument document = files.read();
    Warnings.print(document.warnings(), err());
    ConfigClient client = new ConfigClient(fleet.client());
    List<FleetChangeFacts> changes =
        withProgress(
            "",
            status -> {
              status.accept("Checking the file");
              List<FleetChangeFacts> planned = files.checked(document, client);
              long count = FleetFileOptions.count(planned);
              status.accept("Changes to make: " + count);
              return count == 0 ? planned : client.apply(document.file(), files.prune());
            });
    int code = print(FleetFileOptions.shown(output, changes, "changes made: "));
    if (changes.stream().anyMatch(change -> change.action().equals("remove"))) {
      note(
          "note: to bring removed entries back, apply the output of 'mycelium export --at TIME' with a time before this command, such as -5m; webhooks must be added again");
    }
    return code;
  }
}
