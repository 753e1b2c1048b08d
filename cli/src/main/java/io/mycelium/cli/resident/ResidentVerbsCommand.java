package io.mycelium.cli.resident;

import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.fleet.routes.TasksApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The verbs of residents. */
@Command(
    name = "resident",
    description = "Keeps a component running on selected nodes.",
    subcommands = ResidentAddCommand.class)
public final class ResidentVerbsCommand extends CommandGroup {

  public ResidentVerbsCommand() {
    super("add, restart or remove");
  }

  @Command(
      name = "restart",
      description = "Begins to replace a resident's tasks, in the batches of an update.")
  int restart(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "NAME", description = "The resident's whole name.") String name) {

    String begun =
        "The restart has begun. To wait for its end: mycelium wait resident %s --for state=running%s"
            .formatted(name, verb.fleet.asOptions());
    return verb.done(TasksApi.RESTART_RESIDENT.at(name), begun);
  }

  @Command(
      name = "remove",
      description = "Cancels a resident's tasks, and removes it when they have ended.")
  int remove(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "NAME", description = "The resident's whole name.") String name) {
    return verb.show(TasksApi.REMOVE_RESIDENT.at(name));
  }
}
