package io.mycelium.node.cli.keys;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.node.cli.client.FleetOptions;
import io.mycelium.node.cli.client.Names;
import io.mycelium.node.cli.output.ExitCodes;
import io.mycelium.node.cli.output.OutputOptions;
import io.mycelium.node.operator.RefusedException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Takes a node out of the fleet, by the same statement as {@code keys revoke-node}. */
@Command(
    name = "remove",
    description =
        "Takes a node out of the fleet for good and revokes its key; its tasks start again elsewhere. Signed by the fleet's root.",
    mixinStandardHelpOptions = true)
public final class NodeRemoveCommand implements Callable<Integer> {
  private final PrivateKeys keys;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();
  @Mixin private final OutputOptions output = new OutputOptions();
  @Mixin private final SigningOptions by = new SigningOptions();

  @Parameters(paramLabel = "NODE", description = "An id, or a name like node-2.")
  private String node = "";

  @Option(names = "--reason", description = "For the release log (default: ${DEFAULT-VALUE}).")
  private String reason = "removed by an operator";

  /** The command with this source of passphrases. */
  public NodeRemoveCommand(PrivateKeys keys) {
    this.keys = keys;
  }

  @Override
  public Integer call() {
    NodeId id = new NodeId(fleet.nodeId(node));
    boolean othersRun =
        fleet
            .client()
            .get("/v1/nodes")
            .path("items")
            .valueStream()
            .anyMatch(
                each ->
                    !each.path("name").asText().equals(id.value())
                        && !Names.fact(each, "state").equals("lost"));
    if (!othersRun) {
      throw new RefusedException(
          "%s is the only node that runs; add or start another first, or stop the fleet with 'mycelium down'"
              .formatted(node));
    }
    try {
      var statement = new ReleaseStatement.RevokeNode(id, reason);
      spec.commandLine()
          .getOut()
          .println(by.tell(fleet, output, statement, keys, KeyStatementsCommand.rootKey(fleet)));
      return ExitCodes.DONE;
    } catch (IllegalArgumentException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }
}
