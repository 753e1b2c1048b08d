package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.AuditApi.CheckpointFacts;
import io.mycelium.fleet.routes.AuditApi.CheckpointReportFacts;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists the latest checkpoint and the alarm of each node. */
@Command(
    name = "checkpoints",
    description =
        "Lists each node's latest checkpoint. Exits with 1 if a node has raised an alarm.")
final class AuditCheckpointsCommand extends FleetCommand {

  private static final List<String> COLUMNS =
      List.of("node", "events", "index", "merkle-root", "at", "alarm");

  @Option(names = "--sign", description = "Has the node that you ask sign a new checkpoint first.")
  private boolean sign;

  @Override
  public Integer call() throws IOException {
    JsonNode report = report();
    list(Answers.items(report), COLUMNS);
    Answers.facts(report, CheckpointReportFacts.class)
        .notes()
        .forEach(note -> note("note: " + note));
    return ExitCodes.of(
        Answers.each(Answers.items(report), CheckpointFacts.Alarm.class)
            .allMatch(node -> node.alarm().isEmpty()));
  }

  private JsonNode report() throws IOException {
    if (sign) {
      return ask(AuditApi.SIGN_CHECKPOINT.at());
    }
    return LocalLog.isNeeded(fleet)
        ? LocalLog.with(fleet.data(), (log, _) -> Json.MAPPER.valueToTree(log.checkpoints(false)))
        : ask(AuditApi.LIST_CHECKPOINTS.at());
  }
}
