package io.mycelium.cli.fleet;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Names;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.ResourcesApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows all facts of one resource. */
@Command(
    name = "describe",
    description = "Shows the details of one resource, including the reason for its state.")
public final class DescribeCommand extends FleetCommand {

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
    return print(output.one(client.json(ResourcesApi.one(what.kind(), whole)), trace));
  }
}
