package io.mycelium.cli.fleet;

import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.ResourcesApi;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows all that is known of one thing. */
@Command(
    name = "describe",
    description = "Shows the details of one resource, including the reason for its state.",
    mixinStandardHelpOptions = true)
public final class DescribeCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();
  @Mixin private final OutputOptions output = new OutputOptions();

  @Mixin private final KindParameter what = new KindParameter();

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "The resource's name, or a unique prefix of it.")
  private String name = "";

  @Option(names = "--trace", description = "Shows the stack trace of a failed task.")
  private boolean trace;

  @Override
  public Integer call() {
    ApiClient client = fleet.client();
    String whole = Names.whole(client, what.kind(), fleet.resourceName(what.kind(), name));
    spec.commandLine()
        .getOut()
        .println(output.one(client.json(ResourcesApi.one(what.kind(), whole)), trace));
    return ExitCodes.DONE;
  }
}
