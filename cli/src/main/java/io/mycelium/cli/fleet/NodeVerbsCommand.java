package io.mycelium.cli.fleet;

import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.keys.NodeRemoveCommand;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.task.DrainFollower;
import io.mycelium.cli.task.Unfinished;
import io.mycelium.fleet.routes.NodesApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands that control which nodes take tasks. {@link NodeCommand} controls processes. */
@Command(
    name = "node",
    description = "Drains, resumes, promotes, demotes or removes a node.",
    subcommands = {
      NodeRemoveCommand.class,
      RoleCommands.Promote.class,
      RoleCommands.Demote.class,
      RoleCommands.ShowReadiness.class
    })
public final class NodeVerbsCommand extends CommandGroup {

  @Command(
      name = "drain",
      description =
          "Stops placing new tasks on a node; running tasks continue unless they are moved.")
  int drain(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "NODE", description = "An id, or a name like node-2.") String node,
      @Mixin DrainOptions running) {
    Unfinished unfinished =
        Unfinished.of(
            "The drain of %s goes on if the fleet has accepted it".formatted(node),
            "To return to it, repeat the command.\nTo undo it: mycelium node resume "
                + FleetOptions.word(node)
                + verb.fleet.asOptions());
    try (Unfinished.Hook _ = unfinished.onExit(err())) {
      running.drain(verb.fleet.nodeId(node), new DrainFollower(verb.fleet.client(), verb));
    }
    return ExitCodes.DONE;
  }

  @Command(name = "resume", description = "Resumes placing tasks on a node.")
  int resume(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "NODE", description = "An id, or a name like node-2.") String node) {
    Unfinished unfinished =
        Unfinished.of(
            "The fleet goes on resuming %s if it has accepted that".formatted(node),
            "To return to it, repeat the command.");
    try (Unfinished.Hook _ = unfinished.onExit(err())) {
      new DrainFollower(verb.fleet.client(), verb)
          .followAndNote(NodesApi.RESUME_NODE.at(verb.fleet.nodeId(node)), false);
    }
    return ExitCodes.DONE;
  }
}
