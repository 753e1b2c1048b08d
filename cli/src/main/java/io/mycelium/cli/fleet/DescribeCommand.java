package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.Names;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.UsageApi;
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
    JsonNode resource = client.json(ResourcesApi.one(what.kind(), whole));
    if (!output.isForPrograms()) {
      addUsageOfItems(client, whole, resource);
    }
    return print(output.one(resource, trace));
  }

  /** Adds the usage of a job's items or a run's steps, which has routes of its own. */
  private void addUsageOfItems(ApiClient client, String whole, JsonNode resource) {
    try {
      if (what.kind() == ResourceKind.JOBS) {
        Answers.editable(resource)
            .set("usage", client.json(UsageApi.GET_JOB_USAGE.at(whole)).path("facts"));
      } else if (what.kind() == ResourceKind.TASKS) {
        JsonNode steps = client.json(UsageApi.LIST_STEP_USAGE.at(whole)).path("items");
        if (!steps.isEmpty()) {
          Answers.editable(resource).set("usage", steps);
        }
      }
    } catch (RefusedException _) {
      // An item of a batch is no task. The other facts stand.
    }
  }
}
