package io.mycelium.cli.resident;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.fleet.routes.ResidentStatusFacts;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.TasksApi.ResidentBody;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Adds a resident. */
@Command(
    name = "add",
    description = "Keeps an operation of a component running on each selected node.")
final class ResidentAddCommand extends FleetCommand {

  @Mixin private final RuleOptions rule = new RuleOptions();

  @Option(
      names = "--on",
      required = true,
      paramLabel = "SELECTOR",
      description = "all, sclerotia, zone=ZONE or node=NODE,...")
  private String on = "";

  @Option(
      names = "--batch",
      paramLabel = "NODES",
      description = "How many nodes an update replaces at once (default: 1).")
  private @Nullable Integer batch;

  @Option(
      names = "--offline",
      paramLabel = "DURATION",
      description = "How long a worker without a link keeps it running, also after a reboot.")
  private @Nullable String offline;

  @Option(
      names = "--replace",
      description = "Replaces another rule of this name, one batch of nodes at a time.")
  private boolean replace;

  @Override
  public Integer call() {
    if (offline != null) {
      rule.option("offline", offline);
    }
    ResidentBody body = rule.body(on, replace, batch);
    JsonNode added = ask(TasksApi.ADD_RESIDENT.at().body(body));
    int code = show(added);
    if (Answers.facts(added, ResidentStatusFacts.Volumes.class).volumes() != null) {
      note(
          "note: each node keeps its own volumes for this resident, up to the component's data quota (1 GiB unless mycelium.storage raises it); no other node has a copy, and only a member has backups");
    }
    if (offline != null) {
      note("note: an offline worker keeps no output files; write results to $MYCELIUM_STATE");
    }
    return code;
  }
}
